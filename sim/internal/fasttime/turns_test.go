package fasttime

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
)

// work lets two workers in each of some regions wait for turn after turn, and returns the turns by region.
func (w *world) work(span time.Duration, partner string, regions []string) map[string]int {
	ctx, cancel := context.WithTimeout(context.Background(), span)
	defer cancel()
	var workers sync.WaitGroup
	var mu sync.Mutex
	turns := map[string]int{}
	for _, name := range regions {
		limiter, err := w.regions[name].agents[0].Limiter("api", rules.Entry{Key: "partner", Value: partner})
		if err != nil {
			w.t.Fatal(err)
		}
		for range 2 {
			workers.Go(func() {
				for limiter.Wait(ctx) == nil {
					mu.Lock()
					turns[name]++
					mu.Unlock()
				}
			})
		}
	}
	workers.Wait()
	return turns
}

func TestRegionsTakeTurnsAtASmallBurst(t *testing.T) {
	t.Parallel()
	const turns = 40
	for _, tt := range []struct {
		limit string
		every time.Duration // the limit allows a turn
	}{
		{"unit: second, requests_per_unit: 1", time.Second},
		{"unit: minute, requests_per_unit: 60, quota: {burst: 1}", time.Second},
	} {
		doc := "domain: api\ndescriptors: [{key: partner, rate_limit: {" + tt.limit + "}}]"
		for _, g := range []geography{ledFromEU, allFar} {
			t.Run(tt.limit+", "+g.name, func(t *testing.T) {
				runFar(t, g, doc, func(w *world) {
					for i, regions := range [][]string{{"eu", "ap"}, {"ap", "us"}, {"us", "eu"}, all} {
						have := w.work(turns*tt.every, fmt.Sprint(i), regions)
						total := 0
						for _, name := range regions {
							total += have[name]
							if 2*have[name]*len(regions) < turns {
								t.Errorf("%s has less than half of its part: %v", name, have)
							}
						}
						if total <= turns*9/10 {
							t.Errorf("%d of %d turns are used: %v", total, turns, have)
						}
						t.Log(have)
					}
				})
			})
		}
	}
}
