package ledger

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// withOverride gives each tenant 1,000 an hour, and those that match value another limit, unless that is 0.
func withOverride(algorithm, value string, requests int) []quota.Source {
	const limit = "rate_limit: {unit: hour, requests_per_unit: %d, quota: {standing_share: 0.9, algorithm: %s}}}\n"
	text := fmt.Sprintf("domain: api\ndescriptors:\n- {key: tenant, "+limit, 1000, algorithm)
	if requests > 0 {
		text += fmt.Sprintf("- {key: tenant, value: '%s', "+limit, value, requests, algorithm)
	}
	return []quota.Source{{Name: "api.yaml", Text: text}}
}

// A key spends its standing shares, which the ledger does not see. No time passes, so nothing refills.
func TestNoEditOfAnOverrideReturnsSpentShares(t *testing.T) {
	for algorithm, key := range map[string]quota.Key{
		"token_bucket":       "api|tenant=apex",
		"sliding_window_log": "api|tenant=apex##log+3600",
		"fixed_window":       "api|tenant=apex##0+3600",
	} {
		t.Run(algorithm, func(t *testing.T) {
			for seed := range uint64(100) {
				editOverrideAtRandom(t, rand.New(rand.NewPCG(seed, 0)), algorithm, key)
			}
		})
	}
}

func editOverrideAtRandom(t *testing.T, r *rand.Rand, algorithm string, key quota.Key) {
	t.Helper()
	value := []string{"apex", "a*"}[r.IntN(2)]
	history := []any{value}
	edit := func() []quota.Source {
		requests := []int{0, 0, 100, 3000}[r.IntN(4)]
		history = append(history, requests)
		return withOverride(algorithm, value, requests)
	}
	d := foundAt(t, []quota.ClusterVersion{quota.TeamsVersion, quota.NewestVersion}[r.IntN(2)], edit())
	spent := d.Opening(key).split.Sum.Burst
	highest := d.Opening(key).Limit().Burst
	for range 16 {
		if r.IntN(4) == 0 {
			d.must(SetRules{Sources: edit()})
		} else {
			region := []string{"ap", "eu", "us"}[r.IntN(3)]
			history = append(history, region)
			d.adopt(region)
		}
		account := d.Opening(key)
		highest = max(highest, account.Limit().Burst)
		if pool := account.Level(d.Clock()) + d.Overflow(account); spent+pool > highest {
			t.Fatalf("after %v: %v are spent and %v in the pool, under a limit of at most %v", history, spent, pool, highest)
		}
	}
}
