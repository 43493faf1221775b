package planner

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

func decay(d, span quota.Micros) float64 {
	return math.Exp(-float64(max(d, 0)) / float64(span))
}

// arrivals estimates the rate at which requests arrive, in tokens a second. Both the
// tokens and the time in which they arrived fade exponentially, so the estimate is
// right from the first report on. When a detector finds that the rate has changed,
// everything older is forgotten at once.
type arrivals struct {
	count     float64      // tokens
	covered   float64      // seconds that reports covered, summed over the agents
	elapsed   float64      // seconds that have passed
	at        quota.Micros // the last report
	detectors [len(detectors)]detector
}

// detector looks for a change of the rate in the last reports.
type detector struct {
	count, covered float64
}

// detectors lists how many seconds each detector covers, and by how many standard deviations
// of a Poisson count it must differ from the estimate. Short ones find large steps at once, long
// ones small steps and slopes. Short ones need more deviations, because a false alarm leaves
// only the few arrivals that they have seen. With more deviations a moving load is followed too
// late, and a longer memory gains a steady load nothing.
var detectors = [...]struct{ seconds, deviations float64 }{{0.1, 3.5}, {0.6, 2.5}, {1.5, 2}}

// add counts tokens that arrived in the window that ends now. cost is that of one request,
// in tokens.
func (a *arrivals) add(now quota.Micros, tokens, cost float64, window, span quota.Micros) {
	w := max(seconds(window), 0.001)
	elapsed := seconds(max(now-a.at, 0))
	if a.covered == 0 {
		// The first few requests for a key say little about its rate.
		w = max(w, seconds(span)/30)
		elapsed = w
	}
	d := decay(now-a.at, span)
	a.count, a.covered, a.elapsed, a.at = a.count*d+tokens, a.covered*d+w, a.elapsed*d+elapsed, now
	each := a.count / a.covered
	for i := range a.detectors {
		b := &a.detectors[i]
		b.count += tokens
		b.covered += w
		if b.covered < detectors[i].seconds {
			continue
		}
		n, expect := b.count, each*b.covered
		if math.Abs(n-expect) > detectors[i].deviations*math.Sqrt(cost*max(n, expect)) {
			a.elapsed *= b.covered / a.covered
			a.count, a.covered = b.count, b.covered
			a.detectors = [len(detectors)]detector{}
			return
		}
		*b = detector{}
	}
}

// rate returns the tokens a second that arrive in a region with so many agents. cost is that
// of one request, and silence the time since the last one.
func (a *arrivals) rate(agents int, cost float64, silence, span quota.Micros) float64 {
	if a.covered <= 0 {
		return 0
	}
	// n is how many agents report the key. Their reports come at different times, so only the
	// sums over a longer time show it.
	n := min(max(a.covered/max(a.elapsed, 0.001), 1), float64(max(agents, 1)))
	rate := n * a.count / a.covered
	if silence > silentAfter {
		rate = min(rate, 3*cost/seconds(silence))
	}
	return rate
}

// silentAfter is how long a gap between requests can be without lowering the estimate. After a
// longer one, the rate is probably below 3 requests in the time of the gap.
const silentAfter = quota.Second * 4 / 10

// fraction is the part of the tokens that was denied lately.
type fraction struct {
	part float64
	at   quota.Micros
}

// deniedMemory is how fast a fraction fades. It fades by time and not by requests, so that
// many old denials do not outweigh a few new requests.
const deniedMemory = quota.Second / 4

func (f *fraction) add(now quota.Micros, part float64, window quota.Micros) {
	d := decay(window, deniedMemory)
	if f.at == 0 {
		d = 0
	}
	f.part, f.at = f.part*d+part*(1-d), now
}

func (f *fraction) read(now quota.Micros) float64 {
	if now-f.at > routeAge {
		return 0 // too old
	}
	return f.part
}

func seconds(m quota.Micros) float64 { return float64(m) / float64(quota.Second) }
