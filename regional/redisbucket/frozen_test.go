package redisbucket

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// frozenRegion is the data that the agent of a release has left in a region's Redis. Package
// deployments/internal/e2e/upgrade says how it was made, and guards it with a checksum. It is opened here because
// only this package can stop the clock of the scripts.
type frozenRegion struct {
	Region  string
	Time    time.Time
	Strings map[string][]byte
	Hashes  map[string]map[string]string
	Sets    map[string][]redis.Z
	// BinaryFields replace fields of Hashes.
	BinaryFields map[string]map[string][]byte
	// Query is the end of the agent's Redis URL.
	Query string
	// Customers has what the release's agent said that the region has left.
	Customers []struct {
		Key, Value  string
		Microtokens quota.Tokens
	}
}

func TestFrozenSamples(t *testing.T) {
	t.Parallel()
	archives, err := filepath.Glob("../../deployments/upgrade/testdata/*.zip")
	if err != nil || len(archives) == 0 {
		t.Fatalf("there are no samples: %v", err)
	}
	c := redistest.RunCluster(t, 3, false)
	for _, path := range archives {
		t.Run(filepath.Base(path)+"/single", func(t *testing.T) {
			testFrozen(t, redistest.Run(t).URL(), readFrozen(t, path, "redis/single.json"), "prefetched")
		})
		t.Run(filepath.Base(path)+"/cluster", func(t *testing.T) {
			testFrozen(t, emptied(t, c).URL(), readFrozen(t, path, "redis/cluster.json"), "refunded", "given")
		})
	}
}

// emptied deletes the keys and scripts of a cluster, and returns it. Starting a new one would take seconds.
func emptied(t *testing.T, c *redistest.Cluster) *redistest.Cluster {
	t.Helper()
	for _, node := range c.Nodes {
		for _, command := range [][]string{{"FLUSHALL"}, {"SCRIPT", "FLUSH"}} {
			if _, err := node.Do(command...); err != nil {
				t.Fatal(err)
			}
		}
	}
	return c
}

func readFrozen(t *testing.T, path, name string) (f frozenRegion) {
	t.Helper()
	archive, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	text, err := fs.ReadFile(archive, name)
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// open puts the data into an empty Redis, and returns a store on it. Its clock stands at the moment
// of the sample, and no record expires.
func (f frozenRegion) open(t *testing.T, url string) *Store {
	t.Helper()
	plain := redis.NewUniversalClient(&redis.UniversalOptions{
		Addrs: strings.Split(url[strings.Index(url, "//")+2:], ","), ReadTimeout: patient, DialTimeout: patient,
	})
	defer plain.Close()
	ctx := t.Context()
	if _, err := plain.Pipelined(ctx, func(p redis.Pipeliner) error {
		for key, text := range f.Strings {
			p.Set(ctx, key, text, 0)
		}
		for key, fields := range f.Hashes {
			p.HSet(ctx, key, fields)
		}
		for key, fields := range f.BinaryFields {
			for field, value := range fields {
				p.HSet(ctx, key, field, value)
			}
		}
		for key, members := range f.Sets {
			p.ZAdd(ctx, key, members...)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	stopped := strings.NewReplacer(
		"redis.call('TIME')", fmt.Sprintf("{ %d, %d }", f.Time.Unix(), f.Time.Nanosecond()/1000),
		"call('SET', key, text, ...)", "call('SET', key, text)")
	url += f.Query
	// Durable, because these are other servers than those of the sample.
	s, err := open(Config{URL: url, Region: f.Region, Durable: true, Timeout: patient, DialTimeout: patient, Budget: patient}, stopped.Replace)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// testFrozen opens a sample. special names the fields of records that only its kind of Redis has.
func testFrozen(t *testing.T, url string, f frozenRegion, special ...string) {
	s := f.open(t, url)
	st := state(t, s)
	current, prev, err := s.Config(t.Context())
	if err != nil || st.Session == 0 || prev.Version == 0 {
		t.Fatalf("have %+v and the previous configuration %d, %v; want the session to go on", st, prev.Version, err)
	}
	adopted, err := lease.Adopt(f.Region, st, current, prev)
	if err != nil {
		t.Fatal(err)
	}
	wall := quota.Micros(f.Time.UnixMicro())
	ask := func(key quota.Key, cost quota.Tokens) enforce.TakeResult {
		return take(t, s, of(st, bucket.Ask{Key: key, Cost: cost, Standing: adopted.StandingAt(key, st.Now, wall)}))
	}

	unseen := append([]string{"lease", "life", "spent", "log", "released"}, special...)
	for name, text := range f.Strings {
		key, isRecord := keyOfRecord(name)
		if !isRecord {
			continue
		}
		rec, found, err := s.Read(t.Context(), key)
		unseen = slices.DeleteFunc(unseen, func(field string) bool {
			return strings.Contains(string(text), "|"+field+"=") || field == "released" && rec.Released
		})
		if _, limit := adopted.Set.LimitOf(key); err != nil || !found || limit == nil {
			t.Errorf("%s: have the record %+v and the limit %v, %v", name, rec, limit, err)
		}
		level := ask(key, 0).Verdicts[0].Level
		isKept := st.Lineage != "" && level.Floor() == rec.Level.Floor()
		if rec.Incarnation != st.Incarnation && !isKept {
			t.Errorf("%s: the record %+v does not count in the incarnation %s: have %v", name, rec, st.Incarnation, level)
		}
	}
	if unreadable := count(t, s.metrics.unreadable); unreadable > 0 || len(unseen) > 0 || len(f.Customers) == 0 {
		t.Errorf("%v records are unreadable, none has the fields %v, and there are %d customers", unreadable, unseen, len(f.Customers))
	}

	for _, c := range f.Customers {
		key := keyAt(adopted.Set, []rules.Entry{{Key: c.Key, Value: c.Value}}, wall)
		// The slow limits of the samples have refilled a little between the agent's answer and the sample.
		left := ask(key, 0).Verdicts[0].Level
		if left < c.Microtokens || left > c.Microtokens+quota.Token/100 {
			t.Errorf("%s has %v left, want %v", key, left, c.Microtokens)
		}
		if ask(key, max(left, 0)+1).Admitted || left > 0 && !ask(key, left).Admitted {
			t.Errorf("%s cannot spend exactly the %v that are left", key, left)
		}
	}
}

// keyOfRecord returns the key whose record has this name in Redis.
func keyOfRecord(name string) (key quota.Key, ok bool) {
	_, text, ok := strings.Cut(name, "b:")
	return quota.Key(strings.Trim(text, "{}")), ok
}
