package offenders

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestEverySecondOfHammeringKeepsAStrikeWhereverItBegins(t *testing.T) {
	for written, threshold := range map[int]int{0: 3, 1: 1, 20: 20, 1000: 1000} {
		checkEverySecondKeeps(t, quota.Offender{Key: "mal", DenialsPerSecond: written}, threshold)
	}
}

func checkEverySecondKeeps(t *testing.T, mal quota.Offender, threshold int) {
	synctest.Test(t, func(t *testing.T) {
		tally := New(prometheus.NewRegistry())
		start := time.Now()
		for range 2000 {
			tally.Add(mal)
			time.Sleep(time.Millisecond)
		}
		times := tally.Take()[mal]
		for from := time.Duration(0); from < time.Second; from += time.Millisecond {
			n := 0
			for _, at := range times {
				if since := at.Sub(start) - from; since >= 0 && since < time.Second {
					n++
				}
			}
			if n < threshold || n > 5*threshold {
				t.Fatalf("the second from %v has %d denials, and needs %d", from, n, threshold)
			}
		}
	})
}

func TestAReportIsBounded(t *testing.T) {
	tally := New(prometheus.NewRegistry())
	for i := range 100_000 {
		tally.Add(quota.Offender{Key: quota.Key(fmt.Sprint(i))})
	}
	for _, want := range []int{maxOffenders, 0} {
		if have := len(tally.Take()); have != want {
			t.Errorf("have %d offenders, want %d", have, want)
		}
	}
}

func TestHighThresholdsDoNotMakeAReportLarger(t *testing.T) {
	tally := New(prometheus.NewRegistry())
	for i := range 300 {
		o := quota.Offender{Key: quota.Key(fmt.Sprint(i)), DenialsPerSecond: 1000}
		for range 1000 {
			tally.Add(o)
		}
	}
	have := 0
	for _, times := range tally.Take() {
		have += len(times)
	}
	if have != maxTotal {
		t.Errorf("have %d denials, want %d", have, maxTotal)
	}
}
