package ledger

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// tenantRules gives each user 100 an hour, and 3,000 to those of the listed tenants.
func tenantRules(overridden ...string) []quota.Source {
	const users = "descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: %d}}]}\n"
	text := fmt.Sprintf("domain: api\ndescriptors:\n- {key: tenant, "+users, 100)
	for _, tenant := range overridden {
		text += fmt.Sprintf("- {key: tenant, value: %s, "+users, tenant, 3000)
	}
	return []quota.Source{{Name: "api.yaml", Text: text}}
}

func TestARuleThatReturnsBringsItsTokensOnlyAfterItHasRefilled(t *testing.T) {
	checkReturningRule(t, quota.TeamsVersion)
	checkReturningRule(t, quota.NewestVersion)
}

func checkReturningRule(t *testing.T, version quota.ClusterVersion) {
	const minute = 60 * quota.Second
	for name, tc := range map[string]struct {
		tenant   string
		pauses   []quota.Micros // each but the last is followed by an unrelated edit
		leased   bool
		wantFull bool
	}{
		"at once":                      {tenant: "acme"},
		"with a lease in between":      {tenant: "acme", leased: true},
		"after other edits":            {tenant: "acme", pauses: []quota.Micros{minute, minute, minute}},
		"after an hour":                {tenant: "acme", pauses: []quota.Micros{62 * minute}, wantFull: true},
		"after an hour of other edits": {tenant: "acme", pauses: []quota.Micros{31 * minute, 31 * minute}, wantFull: true},
		"another tenant":               {tenant: "globex", leased: true, wantFull: true},
	} {
		t.Run(name, func(t *testing.T) {
			d := foundAt(t, version, tenantRules("acme"))
			rollOut := func(tenants ...string) {
				d.must(SetRules{Sources: tenantRules(tenants...)})
				d.adoptAll()
			}
			rollOut()
			for i, pause := range tc.pauses {
				if i > 0 {
					rollOut(fmt.Sprint("other", i))
				}
				d.now += pause
			}
			restored, err := Restore(d.Snapshot())
			if err != nil {
				t.Fatal(err)
			}
			d.Ledger = restored
			key := quota.Key("api|tenant=" + tc.tenant + "|user=ann")
			if tc.leased {
				d.must(Assign{Region: "us", Session: d.session("us"), Key: key, Lease: d.Opening(key).Share("us")})
			}

			d.must(SetRules{Sources: tenantRules(tc.tenant)})
			account := d.Account(key)
			if account == nil {
				account = d.Opening(key)
			}
			level := account.Level(d.Clock())
			if tc.wantFull && level < quota.Whole(2900) || !tc.wantFull && level > quota.Whole(300) {
				t.Errorf("the pool has %v; want it full: %v", level, tc.wantFull)
			}
		})
	}
}

func TestAReturningWildcardBringsNothingToAKeyThatFellToAnotherWildcard(t *testing.T) {
	checkReturningWildcard(t, quota.TeamsVersion)
	checkReturningWildcard(t, quota.NewestVersion)
}

func checkReturningWildcard(t *testing.T, version quota.ClusterVersion) {
	for _, algorithm := range []string{"token_bucket", "sliding_window_log", "fixed_window"} {
		t.Run(algorithm, func(t *testing.T) {
			rule := func(value string, requests int) string {
				const format = "- {key: tenant, value: '%s', " +
					"rate_limit: {unit: hour, requests_per_unit: %d, quota: {algorithm: %s, standing_share: 0.9}}}\n"
				return fmt.Sprintf(format, value, requests, algorithm)
			}
			sources := func(first string) []quota.Source {
				text := "domain: api\ndescriptors:\n" + first + rule("*-trial", 100) + rule("*", 1000)
				return []quota.Source{{Name: "api.yaml", Text: text}}
			}
			d := foundAt(t, version, sources(rule("a*", 3000)))
			d.must(SetRules{Sources: sources("")})
			d.adoptAll()
			trial := d.Current().Rules().Match("api", []rules.Entry{{Key: "tenant", Value: "apex-trial"}})
			key := quota.Key(strings.Replace(string(trial.Sample(0)), "any", "apex", 1))
			d.must(Assign{Region: "us", Session: d.session("us"), Key: key, Lease: d.Opening(key).Share("us")})

			d.must(SetRules{Sources: sources(rule("a*", 3000))})
			if level := d.Account(key).Level(d.Clock()); level > quota.Whole(300) {
				t.Errorf("the pool of %s has %v, although the standing shares of 2,700 may be spent", key, level)
			}
		})
	}
}

func TestKeysOfRule(t *testing.T) {
	for _, tc := range []struct {
		id     string
		sample quota.Key
		want   rules.KeyGroup
	}{
		{"api/tenant=acme|user", "api|tenant=acme|user=any#hourly", "api|tenant=acme|user*"},
		{"api/path=/v1/*", "api|path=/v1/any", "api|path=/v1/*"},
		{"api/path=a#*", "api|path=a%23any", "api|path*"},
	} {
		if have := keysOfRule(tc.id, tc.sample); have != tc.want {
			t.Errorf("%s: have %q, want %q", tc.id, have, tc.want)
		}
	}
}
