package hitters

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func address(n int) quota.Key {
	return quota.Key(fmt.Sprintf("shop|remote_address=10.%d.%d.%d", n>>16, n>>8&255, n&255))
}

func TestTenHeavyHittersAmong100000Addresses(t *testing.T) {
	admitted, denied := quota.Usage{Admitted: quota.Token}, quota.Usage{Denied: quota.Token}
	for _, tt := range []struct {
		name         string
		heavy, crowd quota.Usage
		// Each heavy hitter makes so many requests a second, and the crowd is spread over so many seconds.
		perSecond, seconds int
	}{
		{"all are denied", denied, denied, 30, 5},
		{"all are admitted", admitted, admitted, 30, 5},
		{"the crowd asks for more, and is admitted", denied, quota.Usage{Admitted: 100 * quota.Token}, 1, 5},
		{"in any one second, they are like the crowd", denied, denied, 1, 200},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := New()
			next := 10
			var report []quota.Usage
			for second := range time.Duration(tt.seconds) {
				var all []quota.Usage
				for i := range 10 * tt.perSecond {
					tt.heavy.Key = address(i % 10)
					all = append(all, tt.heavy)
				}
				for range 100_000 / tt.seconds {
					tt.crowd.Key = address(next)
					all = append(all, tt.crowd)
					next++
				}
				for _, i := range rand.Perm(len(all)) {
					s.Add(second*time.Second, &all[i])
				}
				report = s.Report((second + 1) * time.Second)
			}
			if len(report) > 3*reportedKeys {
				t.Errorf("the report has %d keys", len(report))
			}
			n := quota.Tokens(tt.perSecond)
			for i := range 10 {
				want := quota.Usage{
					Key: address(i), Window: time.Second, Admitted: n * tt.heavy.Admitted, Denied: n * tt.heavy.Denied,
				}
				if !slices.Contains(report, want) {
					t.Errorf("the last report lacks %+v", want)
				}
			}
		})
	}
}

func TestACountIsReportedOnceAndNeverLate(t *testing.T) {
	s := New()
	u := quota.Usage{Key: address(1), Admitted: 3, Level: 7, Burst: 10}
	s.Add(0, &u)
	if have := s.Report(0); !slices.Equal(have, []quota.Usage{u}) {
		t.Errorf("have %+v, want %+v", have, u)
	}
	if have := s.Report(time.Second); have != nil {
		t.Errorf("a second time: have %+v", have)
	}
	s.Add(time.Second, &u)
	if have := s.Report(time.Minute); have != nil {
		t.Errorf("after a partition: have %+v", have)
	}
}

// BenchmarkVisitors is the cost of one request, reports included. Ever new addresses make three requests each.
func BenchmarkVisitors(b *testing.B) {
	keys := make([]quota.Key, 100_000)
	for i := range keys {
		keys[i] = address(i)
	}
	for _, perSecond := range []int{500, 10_000} {
		b.Run(fmt.Sprint(perSecond, "-a-second"), func(b *testing.B) {
			s := New()
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				now := time.Duration(i) * time.Second / time.Duration(perSecond)
				s.Add(now, &quota.Usage{Key: keys[i/3%len(keys)], Admitted: quota.Token, Level: 7, Burst: 10})
				if i%perSecond == 0 {
					s.Report(now)
				}
			}
		})
	}
}
