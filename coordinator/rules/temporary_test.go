package rules

import (
	"errors"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const limitedRules = `
domain: d
descriptors:
- {key: user, rate_limit: {unit: minute, requests_per_unit: 100, quota: {burst: 20, max_debt: 5, settle: true}}}
- {key: files, value: "/f/*", share_threshold: true, rate_limit: {unit: minute, requests_per_unit: 100}}
- {key: token, hash_value: true, shadow_mode: true, rate_limit: {unit: minute, requests_per_unit: 0}}
- {key: plan, descriptors: [{key: user, rate_limits: [{name: s, unit: second, requests_per_unit: 3}, {name: d, unit: day, requests_per_unit: 30, quota: {algorithm: fixed_window}}]}]}
- {key: login, rate_limit: {unit: minute, unit_multiplier: 5, requests_per_unit: 5, quota: {algorithm: sliding_window_log}}}
- {key: free, rate_limit: {unlimited: true}}
`

func TestALimitForASingleKey(t *testing.T) {
	set := load(t, limitedRules)
	minute := 60 * quota.Second
	for _, tt := range []struct {
		reason  string
		limit   quota.KeyLimit
		entries []Entry
		burst   uint64
		others  []Entry // have their old limit
	}{
		{"the burst stays a fifth", quota.KeyLimit{Key: "d|user=bob", Requests: 201, Per: minute}, []Entry{{"user", "bob"}}, 41, []Entry{{"user", "ann"}}},
		{"nothing is admitted", quota.KeyLimit{Key: "d|user=bob", Per: minute}, []Entry{{"user", "bob"}}, 0, []Entry{{"user", "ann"}}},
		{"values that share a bucket share the limit", quota.KeyLimit{Key: "d|files=/f/*", Requests: 7, Per: minute}, []Entry{{"files", "/f/a"}}, 7, []Entry{{"user", "ann"}}},
		{"a hidden value", quota.KeyLimit{Key: "d|token==" + quota.Key(Digest("secret")), Requests: 7, Per: minute}, []Entry{{"token", "secret"}}, 7, []Entry{{"token", "other"}}},
		{"one of several limits, below a key without value", quota.KeyLimit{Key: "d|plan=paid|user=bob#s", Requests: 7, Per: quota.Second}, []Entry{{"plan", "paid"}, {"user", "bob"}}, 7, []Entry{{"plan", "free"}, {"user", "bob"}}},
		{"a sliding window", quota.KeyLimit{Key: "d|login=bob", Requests: 7, Per: 5 * minute}, []Entry{{"login", "bob"}}, 7, []Entry{{"login", "ann"}}},
	} {
		with := set.With([]quota.KeyLimit{tt.limit})
		was, r := set.Match("d", tt.entries), with.Match("d", tt.entries)
		if have := r.Limits[0]; have.Burst != quota.Whole(tt.burst) || int64(have.RequestsPerUnit) != tt.limit.Requests {
			t.Errorf("%s: have %v with the burst %v, want %d", tt.reason, have, have.Burst, tt.burst)
		}
		if r.Shadow != was.Shadow || r.Key("d", tt.entries, 0) != was.Key("d", tt.entries, 0) || len(with.Single()) != 1 {
			t.Errorf("%s: more than the limit has changed", tt.reason)
		}
		if with.Match("d", tt.others) != set.Match("d", tt.others) {
			t.Errorf("%s: %v has another limit, too", tt.reason, tt.others)
		}
		if _, lines := with.Explain("d", tt.entries); !strings.Contains(strings.Join(lines, "\n"), "the key has a temporary limit") {
			t.Errorf("%s: explain says %q", tt.reason, lines)
		}
	}
}

func TestLimitsForSingleKeysThatHaveNoEffect(t *testing.T) {
	set := load(t, limitedRules)
	for want, kl := range map[string]quota.KeyLimit{
		"no rule matches this key":                {Key: "d|group=x", Requests: 7, Per: quota.Second},
		"the rule `d/user` allows 100 per minute": {Key: "d|user=bob", Requests: 7, Per: quota.Second},
		"the rule `d/plan|user` has no limit named `m`": {
			Key: "d|plan=x|user=bob#m", Requests: 7, Per: quota.Second,
		},
		"the rule `d/free` is unlimited":                    {Key: "d|free=bob", Requests: 7, Per: quota.Second},
		"the rule `d/login` now uses different windows":     {Key: "d|login=bob##log+60", Reset: 3},
		"the rule `d/plan|user` now uses different windows": {Key: "d|plan=x|user=bob#d##log+60", Reset: 3},
		"the rule `d/user` has no `hash_value`": {
			Key: "d|user==" + quota.Key(Digest("x")), Requests: 7, Per: 60 * quota.Second,
		},
		"no rule matches this key, because its value is not hidden": {
			Key: "d|token=secret", Requests: 7, Per: 60 * quota.Second,
		},
	} {
		want, _, _ = strings.Cut(want, ", because")
		if _, _, err := set.Replaced(kl); err == nil || !errors.Is(err, ErrKeyLimit) && !errors.Is(err, ErrKey) || errors.Is(err, ErrKeyLimit) && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", kl.Key, err, want)
		}
		if with := set.With([]quota.KeyLimit{kl}); len(with.Single()) > 0 {
			t.Errorf("%s has an effect", kl.Key)
		}
	}
}

func TestAResetGivesTheKeyANewName(t *testing.T) {
	set := load(t, limitedRules)
	day := 86400 * quota.Second
	two := []Entry{{"plan", "x"}, {"user", "bob"}}
	for _, tt := range []struct {
		entries []Entry
		limit   int
		window  Window
		was, is quota.Key
	}{
		{[]Entry{{"user", "bob"}}, 0, Window{}, "d|user=bob", "d|user=bob#*7"},
		{two, 0, Window{}, "d|plan=x|user=bob#s", "d|plan=x|user=bob#s*7"},
		{two, 1, Window{0, day}, "d|plan=x|user=bob#d#0+86400", "d|plan=x|user=bob#d*7#0+86400"},
		{[]Entry{{"login", "bob"}}, 0, Window{}, "d|login=bob##log+300", "d|login=bob#*7#log+300"},
	} {
		with := set.With([]quota.KeyLimit{{Key: tt.was, Reset: 7}})
		if have := with.Match("d", tt.entries).WindowKey("d", tt.entries, tt.limit, tt.window); have != tt.is {
			t.Errorf("%s: have %s, want %s", tt.was, have, tt.is)
		}
		if _, l := set.LimitOf(tt.is); l == nil {
			t.Errorf("%s is not counted when the reset is over", tt.is)
		}
		if next := (Window{tt.window.End, tt.window.End + day}); !tt.window.IsZero() {
			if have := with.Match("d", tt.entries).WindowKey("d", tt.entries, tt.limit, next); strings.Contains(string(have), "*") {
				t.Errorf("the next window has a new name, too: %s", have)
			}
		}
	}
}

func TestMatchingWithLimitsForSingleKeysDoesNotAllocate(t *testing.T) {
	set := load(t, limitedRules).With([]quota.KeyLimit{{Key: "d|user=bob", Requests: 7, Per: 60 * quota.Second}})
	for _, user := range []string{"bob", "ann"} {
		entries := []Entry{{"user", user}}
		if have := testing.AllocsPerRun(100, func() { set.Match("d", entries) }); have != 0 {
			t.Errorf("%s: have %v allocations, want none", user, have)
		}
	}
}
