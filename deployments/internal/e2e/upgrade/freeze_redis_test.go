//go:build upgrade

package upgrade

import (
	"testing"
	"time"
	"unicode/utf8"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// redisSample is the format of the files in redis/, so its fields only grow. It has the values of keys
// and no RDB file, because a server drops the keys of such a file whose time is over.
type redisSample struct {
	Region  string
	Time    time.Time
	Strings map[string][]byte
	Hashes  map[string]map[string]string
	Sets    map[string][]redis.Z
	// BinaryFields has the fields of hashes that a JSON string cannot hold, such as a sealed charge log.
	BinaryFields map[string]map[string][]byte
	// Lifetimes has the milliseconds that keys had to live. Keys that do not expire are not in it.
	Lifetimes map[string]int64
	Customers []regionalLevel
	Budgets   []regionalBudget
	// Blocked has the blocks of the domain shop, as the coordinator has listed them.
	Blocked []string
	// Query is the end of the agent's Redis URL, like "?partitions=12".
	Query string
}

// regionalBudget is what a region has of a customer's budget, in requests.
type regionalBudget struct {
	Key, Value string
	// Allowance is what the coordinator has said that the region may spend.
	Allowance float64
	// Unbooked is what the region has spent of that afterwards.
	Unbooked int64
	// Left is what the coordinator has said that the customer has left, less Unbooked.
	Left int64
}

// regionalLevel is what the region's agent said that it has of a customer's limit.
type regionalLevel struct {
	Key, Value  string
	Microtokens int64
}

// dump completes a sample with all keys of its region's servers, which nobody writes any more.
func dump(t *testing.T, s redisSample, a answers, servers ...*redistest.Server) redisSample {
	t.Helper()
	s.Strings = map[string][]byte{}
	s.Hashes = map[string]map[string]string{}
	s.Sets = map[string][]redis.Z{}
	s.BinaryFields = map[string]map[string][]byte{}
	s.Lifetimes = map[string]int64{}
	s.Time = time.Now().UTC()
	for _, b := range a.Books.Blocks.m.GetBlocks() {
		s.Blocked = append(s.Blocked, b.GetDescriptor_())
	}
	for _, server := range servers {
		client := redis.NewClient(&redis.Options{Addr: server.Addr()})
		keys, err := client.Keys(t.Context(), "*").Result()
		must(t, err)
		for _, key := range keys {
			s.read(t, client, key)
		}
		must(t, client.Close())
	}
	for _, c := range a.Customers {
		for _, d := range c.Explained.m.GetDemand() {
			if d.GetRegion() == s.Region {
				s.Customers = append(s.Customers, regionalLevel{c.Key, c.Value, d.GetLevelMicrotokens()})
			}
		}
	}
	return s
}

func (s *redisSample) read(t *testing.T, client *redis.Client, key string) {
	t.Helper()
	ctx := t.Context()
	kind, err := client.Type(ctx, key).Result()
	must(t, err)
	switch kind {
	case "string":
		s.Strings[key], err = client.Get(ctx, key).Bytes()
	case "hash":
		s.Hashes[key], err = client.HGetAll(ctx, key).Result()
		s.moveBinaryFields(key)
	case "zset":
		s.Sets[key], err = client.ZRangeWithScores(ctx, key, 0, -1).Result()
	default:
		t.Fatalf("%s is a %s, which samples cannot hold yet", key, kind)
	}
	must(t, err)
	life, err := client.PTTL(ctx, key).Result()
	must(t, err)
	if life > 0 {
		s.Lifetimes[key] = life.Milliseconds()
	}
}

func (s *redisSample) moveBinaryFields(key string) {
	for field, value := range s.Hashes[key] {
		if utf8.ValidString(value) {
			continue
		}
		if s.BinaryFields[key] == nil {
			s.BinaryFields[key] = map[string][]byte{}
		}
		s.BinaryFields[key][field] = []byte(value)
		s.Hashes[key][field] = ""
	}
}
