package edits

import (
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
)

const (
	// greed is how long a greedy customer keeps asking, and patience how long a patient one does.
	greed    = 4 * time.Second
	patience = 30 * time.Second
	// Customers pause this long after an admission, and after a denial.
	admittedPause = 20 * time.Millisecond
	deniedPause   = 200 * time.Millisecond
)

func entries(k ratemodel.Key) []rules.Entry {
	return []rules.Entry{{Key: "tenant", Value: k.Tenant}, {Key: "user", Value: k.User}}
}

// ask sends a request for some keys of one domain, and judges the answer. It calls next after the customer's pause.
func (r *run) ask(keys []ratemodel.Key, region string, hits int64, next func(admitted bool)) {
	asked := r.now()
	req := enforce.Request{Domain: keys[0].Domain, Hits: uint32(hits)}
	for _, k := range keys {
		r.model.Ask(k)
		req.Descriptors = append(req.Descriptors, enforce.Descriptor{Entries: entries(k)})
	}
	r.active++
	r.cluster.Decide(region, req, func(d enforce.Decision, decided bool) {
		admitted := decided && !d.Over
		for i, k := range keys {
			r.trace("%v asks %s for %d: admitted %t", k, region, hits, admitted)
			if !decided {
				r.fail(Broken, k, "%v got no decision in %s", k, region)
			} else if r.model.InEffect(k, asked) {
				r.checkLimit(k, d.Statuses[i])
			}
			if !admitted {
				continue
			}
			if err := r.model.Admit(k, asked, hits); err != nil {
				r.fail(Overshoot, k, "%v", err)
			}
		}
		pause := deniedPause
		if admitted {
			pause = admittedPause
			r.Admissions++
		}
		r.cluster.After(micros(pause), func() {
			r.active--
			next(admitted)
		})
	})
}

// checkLimit compares the limit that an answer names with the model's.
func (r *run) checkLimit(k ratemodel.Key, s enforce.Status) {
	want := r.model.Limit(k)
	var have ratemodel.Rate
	if l := s.Limit; l != nil {
		have = ratemodel.Rate{Requests: int64(l.RequestsPerUnit), Unit: l.Unit.Period().Duration()}
	}
	if have != want.Rate {
		r.fail(WrongLimit, k, "%v was counted under %v instead of %s", k, s.Limit, formatLimit(want))
	}
	if want.IsUnlimited() && s.Over {
		r.fail(Shortfall, k, "%v was denied without a limit", k)
	}
}

// spend asks once, in one region or everywhere, for a percentage of a region's equal part of the burst.
func (r *run) spend(k ratemodel.Key, percent int64, where string) {
	hits := max(1, r.model.Limit(k).Burst*percent/100/int64(len(r.regions)))
	for _, region := range r.regions {
		if where == region || where == everywhere {
			r.ask([]ratemodel.Key{k}, region, hits, func(bool) {})
		}
	}
}

// beGreedy takes all that it can get, in all regions at once. Costs double after an admission and fall after a denial,
// so a few dozen requests exhaust a limit of any size, also one that is far larger than it should be.
func (r *run) beGreedy(keys ...ratemodel.Key) {
	const mostHits = 10_000_000
	end := r.now() + greed
	var take func(region string, hits int64)
	take = func(region string, hits int64) {
		if r.now() > end || hits > mostHits {
			return
		}
		if hits == 0 {
			hits = max(1, r.model.Limit(keys[0]).Burst/50)
		}
		r.ask(keys, region, hits, func(admitted bool) {
			if admitted {
				take(region, 2*hits)
			} else {
				take(region, hits/5)
			}
		})
	}
	for _, region := range r.regions {
		take(region, 0)
	}
}

// bePatient asks for what the model says is left. After a denial it tries the next region, and after a denial in each
// it asks for less at a time.
func (r *run) bePatient(k ratemodel.Key) {
	claim := r.model.Claim(k)
	r.trace("%v is due %d", k, claim.Due)
	if claim.Due > 0 {
		r.Claims++
	}
	if claim.IsOfTwin {
		r.TwinClaims++
	}
	end := r.now() + patience
	hits := max(1, claim.Due/10)
	denials := 0
	var next func(admitted bool)
	next = func(admitted bool) {
		missing := claim.Missing()
		if missing == 0 {
			return
		}
		if r.now() > end {
			r.fail(Shortfall, k, "%v has got %d of the %d hits that were left", k, claim.Due-missing, claim.Due)
			return
		}
		if !admitted {
			denials++
			if denials%len(r.regions) == 0 {
				hits = max(1, hits/3)
			}
		}
		r.ask([]ratemodel.Key{k}, r.regions[denials%len(r.regions)], min(hits, missing), next)
	}
	next(true)
}
