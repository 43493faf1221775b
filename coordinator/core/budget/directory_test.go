package budget

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

func pair(key, value string) rules.Entry { return rules.Entry{Key: key, Value: value} }

// allBelow returns the keys of all shards that a selector stands for, and how many accounts were visited for them.
func allBelow(b *Books, s Selector) (all []quota.Key, visited int) {
	for shard := range usage.Shards {
		found, n := b.Below(shard, s)
		all = append(all, found...)
		visited += n
	}
	slices.Sort(all)
	return all, visited
}

func TestWhichKeysASelectorIncludes(t *testing.T) {
	hidden := rules.Digest("acme")
	acme := []rules.Entry{pair("org", "acme")}
	for _, tt := range []struct {
		reason  string
		entries []rules.Entry
		key     string
		want    bool
	}{
		{"the organisation", acme, "api|org=acme#month", true},
		{"in any position", acme, "api|plan=pro|org=acme|model=s", true},
		{"a longer name", acme, "api|org=acme2", false},
		{"another key", acme, "api|user=acme", false},
		{"another domain", acme, "api2|org=acme", false},
		{"the name of a limit", acme, "api|org=b#acme", false},
		{"a value that looks like two entries", acme, "api|user=x%7Corg%3Dacme", false},
		{"a hidden value", acme, "api|org==" + hidden, true},
		{"a hidden value with its pattern", acme, "api|org=a*=" + hidden + "#day", true},
		{"a pattern that others share", acme, "api|org=ac*", false},
		{"a digest as commands show it", []rules.Entry{pair("org", "="+hidden)}, "api|org==" + hidden, true},
		{"a value that is escaped", []rules.Entry{pair("org", "a b")}, "api|org=a%20b", true},
		{"a bare value", []rules.Entry{pair("", "acme")}, "api|plan=pro|org=acme", true},
		{"one of two entries", []rules.Entry{pair("org", "acme"), pair("model", "s")}, "api|org=acme", false},
		{"no entries", nil, "api|org=acme", false},
	} {
		if have := Select("api", tt.entries).Includes(quota.Key(tt.key)); have != tt.want {
			t.Errorf("%s: %v includes %s: have %v, want %v", tt.reason, tt.entries, tt.key, have, tt.want)
		}
	}
}

func TestTheDirectoryFindsWhatAScanFinds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		value := rapid.SampledFrom([]string{"a", "b", "c"})
		b := NewBooks()
		b.cfg.Rules = &rules.Set{}
		for range rapid.IntRange(0, 200).Draw(t, "steps") {
			k := quota.Key(fmt.Sprintf("api|org=%s|user=%s#%d",
				value.Draw(t, "org"), value.Draw(t, "user"), rapid.IntRange(0, 2*slotsPerLabel).Draw(t, "limit")))
			if rapid.IntRange(0, 3).Draw(t, "stays") == 0 {
				b.remove(k)
			} else {
				b.open(k)
			}
		}
		s := Select("api", []rules.Entry{pair(rapid.SampledFrom([]string{"org", ""}).Draw(t, "key"), "a")})
		var want []quota.Key
		for _, a := range b.Accounts() {
			if s.Includes(a.Key) {
				want = append(want, a.Key)
			}
		}
		slices.Sort(want)
		if have, _ := allBelow(b, s); !slices.Equal(have, want) {
			t.Fatalf("have %v, want %v", have, want)
		}
		for _, a := range b.Accounts() {
			b.remove(a.Key)
		}
		for i := range b.shards {
			if d := b.shards[i].directory; len(d.few)+len(d.many) > 0 {
				t.Fatalf("without accounts, shard %d lists %v", i, d)
			}
		}
	})
}

// apiKey returns the key of one of many accounts. Each organisation has five, and all have one plan.
func apiKey(i int) quota.Key {
	return quota.Key(fmt.Sprintf("api|plan=pro|org=o%d|api_key=k%d#month", i/5, i))
}

func TestBelowVisitsOnlyTheAccountsOfItsAnswer(t *testing.T) {
	var s State
	for i := range 50_000 {
		s.Accounts = append(s.Accounts, Account{Key: apiKey(i), Used: 1})
	}
	b, err := Restore(s, Config{Rules: &rules.Set{}, Cluster: quota.NewestVersion})
	if err != nil {
		t.Fatal(err)
	}
	for _, entries := range [][]rules.Entry{
		{pair("org", "o77")},
		{pair("plan", "pro"), pair("org", "o77")},
		{pair("", "o77")},
	} {
		if found, visited := allBelow(b, Select("api", entries)); len(found) != 5 || visited != 5 {
			t.Errorf("%v: %d accounts are visited for %v, want 5", entries, visited, found)
		}
	}
}

func BenchmarkTheDirectoryOfAMillionAccounts(b *testing.B) {
	all := make([]quota.Key, MaxAccounts)
	for i := range all {
		all[i] = apiKey(i)
	}
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	empty := heap()
	var shards [usage.Shards]directory
	for b.Loop() {
		shards = [usage.Shards]directory{}
		for i, k := range all {
			shards[usage.ShardOf(k)].add(place{key: k, row: uint32(1 + i)})
		}
	}
	b.ReportMetric((heap()-empty)/MaxAccounts, "B/account")
	runtime.KeepAlive(all)
	runtime.KeepAlive(&shards)
}
