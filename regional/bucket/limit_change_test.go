package bucket

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// wholeBucket is one key whose limit by the hour is edited.
type wholeBucket struct {
	store *Store
	now   quota.Micros
}

func newWholeBucket() *wholeBucket {
	b := &wholeBucket{store: NewStore(60 * quota.Second), now: start}
	b.store.Incarnate(b.now, "life")
	return b
}

// spend lets time pass, charges a cost whatever is left, and returns the level.
func (b *wholeBucket) spend(minutes int, perHour uint64, cost quota.Tokens) quota.Tokens {
	b.now += quota.Micros(minutes) * 60 * quota.Second
	b.store.Sweep(b.now)
	burst := quota.Whole(perHour)
	limit := quota.Capacity{Rate: quota.Rate{Tokens: burst, Per: 3600 * quota.Second}, Burst: burst}
	st := Standing{Capacity: limit, Base: burst, Whole: true}
	_, v := b.store.Take(b.now, []Ask{{Key: "k", Standing: st, Cost: cost, Settle: true, Debt: quota.MaxTokens}})
	return v[0].Level
}

func TestAnEditOfAWholeLimitKeepsWhatWasSpent(t *testing.T) {
	type step struct {
		minutesLater  int
		perHour, cost uint64
		left          quota.Tokens // whole ones
	}
	for name, steps := range map[string][]step{
		"a raise gives the difference":       {{0, 10, 10, 0}, {0, 100, 0, 90}, {0, 100, 90, 0}, {0, 100, 0, 0}},
		"a raise keeps a small use":          {{0, 10, 1, 9}, {0, 100, 0, 99}},
		"a raise ends a debt":                {{0, 10, 30, -20}, {0, 100, 0, 90}},
		"a repaid debt stays repaid":         {{0, 1000, 1350, -350}, {36, 10, 0, 10}},
		"an open debt keeps its length":      {{0, 1000, 1500, -500}, {6, 10, 0, -4}, {24, 10, 0, 0}},
		"also if it is written meanwhile":    {{0, 1000, 1500, -500}, {6, 10, 1, -5}, {30, 10, 0, 0}},
		"a lower limit keeps what is left":   {{0, 100, 95, 5}, {0, 10, 0, 5}},
		"flipping back gives no new burst":   {{0, 100, 99, 1}, {0, 10, 1, 0}, {0, 100, 0, 0}},
		"flipping back returns what was cut": {{0, 100, 30, 70}, {0, 10, 4, 6}, {0, 100, 0, 66}},
		"a smaller raise has room":           {{0, 1000, 500, 500}, {0, 10, 10, 0}, {0, 100, 0, 90}},
		"the peak outlives a full bucket":    {{0, 100, 90, 10}, {0, 10, 1, 9}, {12, 100, 0, 29}},
		"the peak refills":                   {{0, 100, 90, 10}, {0, 10, 10, 0}, {60, 10, 10, 0}, {0, 100, 0, 90}},
	} {
		b := newWholeBucket()
		for i, s := range steps {
			have := b.spend(s.minutesLater, s.perHour, quota.Whole(s.cost))
			if off := have - s.left*quota.Token; off < 0 || off > 1 { // a debt is rounded down
				t.Errorf("%s, step %d: have %v, want %d", name, i+1, have, s.left)
			}
		}
	}
}

// However often the limit changes, a client gets no more than the highest one would give.
func TestALimitThatFlipsGivesNoEndlessBursts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		limits := rapid.SliceOfN(rapid.Uint64Range(1, 1000), 3, 3).Draw(t, "limits")
		highest := quota.Whole(max(limits[0], limits[1], limits[2]))
		perMinute := highest/60 + 1
		allowed := highest
		b := newWholeBucket()
		for range 100 {
			minutes := rapid.SampledFrom([]int{0, 0, 0, 0, 1, 5}).Draw(t, "minutes")
			limit := rapid.SampledFrom(limits).Draw(t, "limit")
			left := b.spend(minutes, limit, 0)
			cost := left / 10 * quota.Tokens(rapid.IntRange(0, 10).Draw(t, "tenths"))
			b.spend(0, limit, cost)
			allowed = min(allowed+perMinute*quota.Tokens(minutes), highest) - cost
			if allowed < 0 {
				t.Fatalf("the client has got %v too many", -allowed)
			}
		}
	})
}
