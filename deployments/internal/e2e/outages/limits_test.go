package outages

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check"
)

// The algorithms, as rules name them.
const (
	tokenBucket   = "token_bucket"
	fixedWindow   = "fixed_window"
	slidingWindow = "sliding_window_log"
)

var units = map[time.Duration]string{time.Second: "second", time.Minute: "minute", time.Hour: "hour"}

// limit is a rate limit with default settings. It is strict, unless isLocalFirst.
type limit struct {
	requests     int
	per          time.Duration
	algorithm    string
	isLocalFirst bool
}

func strict(requests int, per time.Duration, algorithm string) limit {
	return limit{requests: requests, per: per, algorithm: algorithm}
}

func (l limit) enforcement() string {
	if l.isLocalFirst {
		return "local_first"
	}
	return "strict"
}

// key returns the descriptor key of the limit's rule.
func (l limit) key() string {
	return fmt.Sprintf("%s_%s_%d_per_%s", l.enforcement(), l.algorithm, l.requests, units[l.per])
}

// of returns the descriptor entry of a client.
func (l limit) of(client string) string { return l.key() + "=" + client }

func (l limit) perSecond() float64 { return float64(l.requests) / l.per.Seconds() }

func descriptorsOf(limits ...limit) (all []string) {
	const rule = "{key: %s, rate_limit: {unit: %s, requests_per_unit: %d, quota: {algorithm: %s, enforcement: %s}}}"
	for _, l := range limits {
		all = append(all, fmt.Sprintf(rule, l.key(), units[l.per], l.requests, l.algorithm, l.enforcement()))
	}
	return all
}

// excess returns the most hits by which the answers of one key exceed the limit. A request counts in an interval only
// if it was both sent and answered in it, so a slow machine cannot add to the result.
func (l limit) excess(all []answer) float64 {
	if l.algorithm == tokenBucket {
		return l.excessOfBucket(all)
	}
	worst := 0
	for _, first := range all {
		start := first.sent
		if l.algorithm == fixedWindow {
			start = start.Truncate(l.per)
		}
		hits := 0
		for _, a := range all {
			if a.isAdmitted() && !a.sent.Before(start) && a.answered.Sub(start) < l.per {
				hits += a.hits
			}
		}
		worst = max(worst, hits-l.requests)
	}
	return float64(worst)
}

// origin is before all requests.
var origin = time.Now()

func (l limit) excessOfBucket(all []answer) float64 {
	var admitted []check.Admission
	for _, a := range all {
		if a.isAdmitted() {
			admitted = append(admitted, check.Admission{
				Cost:     quota.Whole(uint64(a.hits)),
				Sent:     quota.MicrosOf(a.sent.Sub(origin)),
				Answered: quota.MicrosOf(a.answered.Sub(origin)),
			})
		}
	}
	burst := quota.Whole(uint64(l.requests))
	bucket := quota.Capacity{Rate: quota.Rate{Tokens: burst, Per: quota.MicrosOf(l.per)}, Burst: burst}
	return float64(check.Audit(bucket, 0, admitted).Certain) / float64(quota.Token)
}
