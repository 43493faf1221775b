package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// shared is the server of the tests that neither stop nor slow it. Each test has
// its own key prefix there.
var shared *redistest.Server

func TestMain(m *testing.M) {
	if _, ok := redistest.Find(); !ok {
		fmt.Println("skipped:", redistest.ErrNotInstalled)
		return
	}
	var err error
	if shared, err = redistest.Start(redistest.Options{}); err != nil {
		fmt.Fprintln(os.Stderr, "these tests need a real Redis:", err)
		os.Exit(1)
	}
	code := m.Run()
	if err := shared.Stop(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	if code == 0 {
		// After Close go-redis sleeps on for up to a second where it could not dial.
		if err := goleak.Find(goleak.IgnoreAnyFunction("github.com/redis/go-redis/v9/internal/pool.(*ConnPool).tryDial")); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}

var prefixes atomic.Int64

func newPrefix() string { return fmt.Sprintf("t%d:", prefixes.Add(1)) }

// patient bounds what has no timeout to try. Nothing takes so long, not on a busy
// machine either.
const patient = time.Minute

// openAt returns a store on addr with its own prefix.
func openAt(tb testing.TB, url string, change func(*Config)) *Store {
	tb.Helper()
	cfg := Config{URL: url, Prefix: newPrefix(), Timeout: patient, DialTimeout: patient, Budget: patient}
	if change != nil {
		change(&cfg)
	}
	s, err := New(cfg)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := s.Close(); err != nil {
			tb.Error(err)
		}
	})
	return s
}

// failing is a test of testing or of rapid.
type failing interface {
	Helper()
	Fatal(args ...any)
}

// repeat calls what may be repeated until the store answers: one with the default
// timeouts fails now and then on a busy machine.
func repeat(tb failing, call func() error) {
	tb.Helper()
	deadline := time.Now().Add(patient)
	for {
		err := call()
		if err == nil {
			return
		}
		if !errors.Is(err, enforce.ErrStoreDown) || time.Now().After(deadline) {
			tb.Fatal(err)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// state reads the region's state.
func state(tb failing, s *Store) (st bucket.State) {
	tb.Helper()
	repeat(tb, func() (err error) { st, err = s.State(context.Background()); return err })
	return st
}

// connected renews session 5 for ten minutes and returns the state.
func connected(tb failing, s *Store) bucket.State {
	tb.Helper()
	st := state(tb, s)
	repeat(tb, func() error {
		return s.Renew(context.Background(), st.Incarnation, 5, st.Now+600*quota.Second, st.Now+600*quota.Second)
	})
	return state(tb, s)
}

// apply applies assignments and returns how many the store confirms.
func apply(tb failing, s *Store, incarnation string, asks ...bucket.ApplyAsk) int {
	tb.Helper()
	var applied []quota.Applied
	repeat(tb, func() (err error) { applied, err = s.Apply(context.Background(), incarnation, asks); return err })
	return len(applied)
}

func per(tokens uint64, period quota.Micros, burst uint64) quota.Capacity {
	return quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(tokens), Per: period}, Burst: quota.Whole(burst)}
}

func full(c quota.Capacity) bucket.Standing { return bucket.Standing{Capacity: c, Base: c.Burst} }

func ask(key quota.Key, cost uint64, st bucket.Standing) bucket.Ask {
	return bucket.Ask{Key: key, Cost: quota.Whole(cost), Standing: st}
}

func of(st bucket.State, asks ...bucket.Ask) enforce.Take {
	return enforce.Take{Incarnation: st.Incarnation, Config: st.Config, Asks: asks}
}

// take is Take, which is only repeated where it charges nothing.
func take(tb failing, s *Store, t enforce.Take) (res enforce.TakeResult) {
	tb.Helper()
	call := func() (err error) { res, err = s.Take(context.Background(), t); return err }
	if !slices.ContainsFunc(t.Asks, func(a bucket.Ask) bool { return a.Cost != 0 }) {
		repeat(tb, call)
	} else if err := call(); err != nil {
		tb.Fatal(err)
	}
	return res
}

// eventually polls a real process until ok.
func eventually(tb testing.TB, what string, ok func() bool) {
	tb.Helper()
	for deadline := time.Now().Add(patient); !ok(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			tb.Fatalf("not within %v: %s", patient, what)
		}
	}
}

// withTestClock puts a clock that the test sets in the place of TIME, and a field
// of the hash test:ttl in the place of a record's lifetime. Only tests can: no argument
// of a script is a time.
func withTestClock(source string) string {
	for _, r := range [][2]string{
		{"redis.call('TIME')", "redis.call('HMGET', 'test:clock', 's', 'us')"},
		{"call('PEXPIRE', key, fields.life, 'NX')", "call('HSETNX', 'test:ttl', key, fields.life)"},
		{"call('SET', key, ", "setRecord(key, "},
		{"local call = redis.call\n", `local call = redis.call
			local function setRecord(key, text, option, ttl)
				call('SET', key, text)
				if option == 'PX' then call('HSET', 'test:ttl', key, ttl) elseif option ~= 'KEEPTTL' then call('HDEL', 'test:ttl', key) end
			end
		`},
	} {
		source = strings.ReplaceAll(source, r[0], r[1])
	}
	return source
}
