package agentbench

import (
	"context"
	"math/rand/v2"
	"strconv"
	"sync"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

const (
	skewedRateJob = "rate with skewed customers"
	// visitorBurst is the burst of a visitor in jobRules.
	visitorBurst = 6000
)

// skewedJobs measure a strict rate limit whose busiest customers are far over it.
func skewedJobs() []job {
	own := inRegions
	own.skewed = true
	peers := threePeers
	peers.skewed = true
	entrants := []entrant{{Quorate, own}, {regionalPeers, peers}, own.ofBaseline()}
	return []job{{name: skewedRateJob, limits: rateAlone, callers: 150, entrants: entrants}}
}

// drawSkewed returns one of some customers, by Zipf's law. Of 100,000, the first makes 13 % of the requests.
func drawSkewed(r *rand.Rand, customers int) int {
	return int(rand.NewZipf(r, 1.1, 1, uint64(customers-1)).Uint64())
}

// denialJudge is a client that tells the wrong denials of a skewed job from those that it provokes. A denial is
// certainly wrong if its customer has asked for at most one burst in all.
type denialJudge struct {
	load.Client

	mu        sync.Mutex
	requests  map[int]int // by customer
	justified int
}

func newDenialJudge(c load.Client) *denialJudge {
	return &denialJudge{Client: c, requests: map[int]int{}}
}

// Ask implements load.Client.
func (j *denialJudge) Ask(ctx context.Context, caller int, r load.Request) (load.Answer, error) {
	customer, err := strconv.Atoi(r.Entries[0].Value)
	if err != nil {
		return 0, err
	}
	j.mu.Lock()
	j.requests[customer]++
	j.mu.Unlock()

	answer, err := j.Client.Ask(ctx, caller, r)
	j.mu.Lock()
	defer j.mu.Unlock()
	if answer == load.Denied && j.requests[customer] > visitorBurst {
		j.justified++
	}
	return answer, err
}

// run is load.Run. It also returns how many of the denials were justified.
func (j *denialJudge) run(ctx context.Context, plan load.Plan) (got load.Answers, justified int, err error) {
	j.justified = 0
	got, err = load.Run(ctx, j, plan)
	return got, j.justified, err
}

// run puts the load of a round on the deployment.
func (d *deployment) run(ctx context.Context, plan load.Plan) (got load.Answers, overLimit int, err error) {
	if d.judge != nil {
		return d.judge.run(ctx, plan)
	}
	got, err = load.Run(ctx, d, plan)
	return got, 0, err
}

// shareOverLimit returns the fraction of all requests that were rightly denied.
func (r JobResult) shareOverLimit() float64 {
	overLimit, requests := 0, 0
	for _, round := range r.Rounds {
		overLimit += round.OverLimit
		requests += round.Requests
	}
	return float64(overLimit) / float64(max(1, requests))
}
