package outages

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// probe finds the times at which the machine does not keep up. It pings a Redis that nothing else uses, so a late
// answer means that this test or that idle process got no CPU. Then clients do not send evenly, and the links, which
// run in this process, take longer than their round trips. It asks no process of quorate, or a stall of the product
// would excuse itself.
type probe struct {
	mu sync.Mutex
	// delays has, for each answer, the time from when its request was due.
	delays []span
}

const (
	probeEvery = 50 * time.Millisecond
	// maxProbeDelay is what a request can bear at each step: a remote charge has about ten, and half a second to spare.
	maxProbeDelay = 50 * time.Millisecond
	// standstill is a delay with which syncs fail. That is a second event, and its effects outlast it.
	standstill = time.Second
)

// startProbe probes until the test ends.
func startProbe(t *testing.T) *probe {
	t.Helper()
	idle := redistest.Run(t)
	p := &probe{}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for t.Context().Err() == nil {
			due := time.Now().Add(probeEvery)
			time.Sleep(probeEvery)
			_, _ = idle.Do("PING") // only the time counts
			p.mu.Lock()
			p.delays = append(p.delays, span{due, time.Now()})
			p.mu.Unlock()
		}
	})
	return p
}

// wasLate reports whether a probe was late, from a second before a request until its timeout, or whether the
// machine has stood still at any time before.
func (p *probe) wasLate(a answer) bool {
	around := span{a.sent.Add(-time.Second), a.sent.Add(a.timeout)}
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.delays, func(delay span) bool {
		if delay.length() > standstill {
			return delay.from.Before(around.to)
		}
		return delay.length() > maxProbeDelay && delay.overlaps(around)
	})
}

// hasTimedOut reports whether a request was decided without Redis while the machine did not keep up. For a Redis that
// is running, this means that the machine has caused an outage of its own.
func (p *probe) hasTimedOut(a answer) bool {
	return a.reason == string(enforce.StoreDegraded) && p.wasLate(a)
}

// p99 returns the delay that 99 % of the probes have kept.
func (p *probe) p99() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []time.Duration
	for _, delay := range p.delays {
		all = append(all, delay.length())
	}
	slices.Sort(all)
	return all[len(all)*99/100]
}

// wantServed is a subtest. It passes only if at most a percentage of some requests were denied, have failed or were
// answered too late. If there are more only because of those during which the probe was late, it gives no verdict.
func (s *site) wantServed(name string, all []answer, percent float64) {
	s.t.Run(name, func(t *testing.T) {
		if len(all) == 0 {
			t.Fatal("no request was sent")
		}
		most := int(percent * float64(len(all)) / 100)
		denied := slices.DeleteFunc(slices.Clone(all), answer.isServed)
		certain := slices.DeleteFunc(slices.Clone(denied), s.probe.wasLate)
		t.Logf("%d of %d were denied, %d of them while the machine kept up; want at most %d\n%s",
			len(denied), len(all), len(certain), most, listOf(certain, all[0].sent))
		switch {
		case len(certain) > most:
			t.Fail()
		case len(denied) > most:
			giveUp(t, "the machine was too busy for a verdict")
		}
	})
}

// giveUp skips a test that the machine has kept from a verdict. In a long run, which needs an idle machine, it fails.
func giveUp(t *testing.T, why string) {
	t.Helper()
	if isLong {
		t.Fatal(why)
	}
	t.Skip(why)
}

// listOf describes the first answers, with their times from start. The time of day shows where windows end.
func listOf(all []answer, start time.Time) string {
	var text strings.Builder
	for _, a := range all[:min(len(all), 20)] {
		fmt.Fprintf(&text, "%5.1f s: at %s, %s has %d %s after %d ms\n", a.sent.Sub(start).Seconds(),
			a.sent.Format("15:04:05.0"), a.entry, a.status, a.reason, a.answered.Sub(a.sent).Milliseconds())
	}
	return text.String()
}
