package redisbucket

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func addTally(t *testing.T, s *Store, rule string, more enforce.ProbeCounts) (enforce.ProbeCounts, time.Duration) {
	t.Helper()
	sum, age, err := s.AddTally(t.Context(), rule, more)
	if err != nil {
		t.Fatal(err)
	}
	return sum, age
}

// allowAgents creates the agents' user of the sample, whose password is PASSWORD.
func allowAgents(t *testing.T, servers ...*redistest.Server) {
	t.Helper()
	text, err := os.ReadFile("../../deployments/redis-users.acl")
	if err != nil {
		t.Fatal(err)
	}
	_, rights, _ := strings.Cut(string(text), "user quorate ")
	rights, _, _ = strings.Cut(rights, "\n")
	for _, s := range servers {
		if _, err := s.Do(append([]string{"ACL", "SETUSER", "quorate"}, strings.Fields(rights)...)...); err != nil {
			t.Fatal(err)
		}
	}
}

// Two agents with the rights of the sample get the sums of Tally.Add, from every kind of Redis.
func TestTalliesAddUp(t *testing.T) {
	for kind, start := range map[string]func(t *testing.T) (url string, servers []*redistest.Server){
		"one server": func(t *testing.T) (string, []*redistest.Server) {
			r := redistest.Run(t)
			return r.URL(), []*redistest.Server{r}
		},
		"sentinels": func(t *testing.T) (string, []*redistest.Server) {
			w := redistest.RunSentinels(t, 0, 1)
			primary, err := w.Primary()
			if err != nil {
				t.Fatal(err)
			}
			return w.URL(), []*redistest.Server{primary}
		},
		"cluster": func(t *testing.T) (string, []*redistest.Server) {
			c := redistest.RunCluster(t, 3, false)
			return c.URL(), c.Nodes
		},
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			url, servers := start(t)
			allowAgents(t, servers...)
			user := func(c *Config) { c.Prefix, c.Username, c.Password = "quorate:", "quorate", "PASSWORD" }
			addRandomTallies(t, openAt(t, url, user), openAt(t, url, user))
		})
	}
}

func addRandomTallies(t *testing.T, agents ...*Store) {
	random, want := rand.New(rand.NewPCG(1, 2)), map[string]enforce.ProbeCounts{}
	some := func() int64 { return random.Int64N(2) * random.Int64N(1<<random.IntN(14)) }
	for range 300 {
		rule, more := fmt.Sprintf("api/key={%d}", random.IntN(10)), enforce.ProbeCounts{Looks: some(), Charges: some()}
		if more.Looks+want[rule].Looks > 0 {
			want[rule] = want[rule].Add(more)
		}
		if have, age := addTally(t, agents[random.IntN(len(agents))], rule, more); have != want[rule] || age < 0 || more.Looks > 0 && age != 0 {
			t.Fatalf("%s and %+v: have %+v of age %v, want %+v", rule, more, have, age, want[rule])
		}
	}
}

func TestATallyEndsAfterItsLastProbe(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	key := s.cfg.Prefix + "looks:" + rules.Digest("r")
	do := func(words ...string) string {
		reply, err := shared.Do(words...)
		if err != nil {
			t.Fatal(err)
		}
		return reply
	}
	if addTally(t, s, "r", enforce.ProbeCounts{Charges: 5}); do("EXISTS", key) != "0" {
		t.Error("charges without a look have left a key")
	}
	do("SET", key, fmt.Sprint("7 5 ", time.Now().Add(-40*time.Minute).UnixMicro()))
	have, age := addTally(t, s, "r", enforce.ProbeCounts{Charges: 1})
	left, _ := strconv.Atoi(do("TTL", key))
	if have != (enforce.ProbeCounts{Looks: 7, Charges: 6}) || age < 40*time.Minute || left <= 0 || left > 20*60 {
		t.Errorf("have %+v of age %v, which lives for %d s", have, age, left)
	}
	for reason, write := range map[string][]string{
		"too old":      {"SET", key, fmt.Sprint("7 5 ", time.Now().Add(-enforce.ProbeCountsLife).UnixMicro())},
		"unreadable":   {"SET", key, "7 five"},
		"another type": {"HSET", key, "looks", "7"},
	} {
		do("DEL", key)
		do(write...)
		if have, _ := addTally(t, s, "r", enforce.ProbeCounts{Looks: 1}); have != (enforce.ProbeCounts{Looks: 1}) {
			t.Errorf("%s: have %+v, want a new tally", reason, have)
		}
	}
}
