package agentbench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// JobConfig says which jobs to measure, and how.
type JobConfig struct {
	// Jobs are some of the names that the function Jobs returns.
	Jobs []string
	// Systems, if set, are the only ones that are measured. Jobs have Quorate and Peer.
	Systems []string
	// Customers is the number of customers, from which each request draws evenly. It is at least 1.
	Customers int
	// Rounds is at least 1. Time is how long a system gets requests in a round.
	Rounds int
	Time   time.Duration
	// WarmUp bounds the time before the first round, in which each customer makes one request in each region.
	WarmUp time.Duration
	// Peer, if set, is the shell command of another RLS server that is measured, too: see startPeer.
	Peer string
	// Binaries, if set, is a directory with quorate-agent and quorate-coordinator, which replace this program's own.
	Binaries string
	// Baseline, if set, is a directory like Binaries with another release, which some jobs are compared with.
	Baseline string
	// Profiles, if set, is a directory. It gets CPU profiles of an agent and of the leading coordinator for each job,
	// from one more round, which is in no figure.
	Profiles string
	// Progress, if set, is called before each step.
	Progress func(what string)
	// PeerLeftOut, if set, is called for each job that the peer does not serve.
	PeerLeftOut func(job, why string)
}

// plan returns the chosen jobs, each with the chosen entrants and the number of its keys.
func (cfg JobConfig) plan() (plan []job) {
	for _, j := range jobs() {
		isLeftOut := func(e entrant) bool { return !cfg.measures(e.system) || e.baseline && cfg.Baseline == "" }
		j.entrants = slices.DeleteFunc(slices.Clone(j.entrants), isLeftOut) // jobs share their lists
		if j.keys == 0 && !j.limits.haveNewKeys() {
			j.keys = cfg.Customers
		}
		if slices.Contains(cfg.Jobs, j.name) && len(j.entrants) > 0 {
			plan = append(plan, j)
		}
	}
	return plan
}

func (cfg JobConfig) measures(system string) bool {
	if system == Peer && cfg.Peer == "" {
		return false
	}
	return len(cfg.Systems) == 0 || slices.Contains(cfg.Systems, system)
}

// RunJobs measures the CPU time that all processes of a system take for a request. In each round the systems of a job
// take turns, in the opposite order of the round before. Requests that were denied, or decided by a fallback, do not
// end a run: the rounds count them.
func RunJobs(ctx context.Context, cfg JobConfig) (results []JobResult, err error) {
	if cfg.Customers < 1 || cfg.Rounds < 1 {
		return nil, errors.New("a job needs at least one customer and one round")
	}
	b := jobBench{cfg: cfg, running: map[setup]*deployment{}}
	defer func() { err = errors.Join(err, b.keepOnly(nil)) }()
	plan := cfg.plan()
	for i, j := range plan {
		if err := b.keepOnly(plan[i:]); err != nil {
			return nil, err
		}
		rows, err := b.run(ctx, j)
		if err != nil {
			return nil, fmt.Errorf("measure %s: %w", j.name, err)
		}
		results = append(results, rows...)
	}
	return results, nil
}

// jobBench is a run of jobs.
type jobBench struct {
	cfg     JobConfig
	running map[setup]*deployment
	seed    uint64 // of the last round; no two rounds have the same draws
}

func (b *jobBench) progress(format string, args ...any) {
	if b.cfg.Progress != nil {
		b.cfg.Progress(fmt.Sprintf(format, args...))
	}
}

// keepOnly stops the deployments that none of these jobs uses.
func (b *jobBench) keepOnly(rest []job) (err error) {
	for s, d := range b.running {
		if !slices.ContainsFunc(rest, func(j job) bool { return j.uses(s) }) {
			err = errors.Join(err, d.stop())
			delete(b.running, s)
		}
	}
	return err
}

// run returns a row for each entrant that serves the job.
func (b *jobBench) run(ctx context.Context, j job) (rows []JobResult, err error) {
	var served []*deployment // by row
	for _, e := range j.entrants {
		b.progress("%s, %s: start and warm up", j.name, e.name)
		d, err := b.prepare(ctx, j, e.setup)
		if errors.Is(err, errNotServed) && e.system == Peer {
			if b.cfg.PeerLeftOut != nil {
				b.cfg.PeerLeftOut(j.name, err.Error())
			}
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("start %s: %w", e.name, err)
		}
		served = append(served, d)
		rows = append(rows, JobResult{
			Job: j.name, System: e.name, Keys: j.keys, WarmKeys: d.warm[j.limits], Callers: j.callers,
			Rate: j.rate * float64(max(1, j.together)),
		})
	}
	for round := range b.cfg.Rounds {
		b.seed++
		for _, i := range turns(len(rows), round) {
			b.progress("%s, %s: round %d of %d", j.name, rows[i].System, round+1, b.cfg.Rounds)
			measured, err := served[i].measure(ctx, b.load(j, served[i]))
			if err != nil {
				return nil, fmt.Errorf("%s: %w", rows[i].System, err)
			}
			rows[i].Rounds = append(rows[i].Rounds, measured)
		}
	}
	summarize(rows)
	if len(served) > 0 && served[0].far {
		rows[0].Ratios = nil // it is about waiting, and the CPU time of the links is not counted
	}
	return rows, b.finish(ctx, j, served)
}

// turns returns the order of n systems in a round.
func turns(n, round int) (order []int) {
	for i := range n {
		order = append(order, i)
	}
	if round%2 == 1 {
		slices.Reverse(order)
	}
	return order
}

var errNotServed = errors.New("it does not serve this job")

// prepare returns the running deployment of a setup, whose customers have made their first requests.
func (b *jobBench) prepare(ctx context.Context, j job, s setup) (*deployment, error) {
	d := b.running[s]
	if d == nil {
		d = &deployment{setup: s, warm: map[limits]int{}}
		if s.skewed {
			d.judge = newDenialJudge(d)
		}
		b.running[s] = d
		p := programs{peer: b.cfg.Peer, binaries: b.cfg.Binaries}
		if s.baseline {
			p.binaries = b.cfg.Baseline
		}
		err := d.start(ctx, p, b.cfg.Customers)
		if errors.Is(err, errPeerSilent) && s.layout != oneRedis {
			return nil, fmt.Errorf("%w: it does not start with REDIS_TYPE=cluster", errNotServed)
		}
		if err != nil {
			return nil, err
		}
	}
	answer, err := d.Ask(ctx, 0, j.limits.request(s.system, 0))
	if err != nil {
		return nil, fmt.Errorf("ask: %w", err)
	}
	if answer == load.Unlimited {
		return nil, fmt.Errorf("%w: it lacks the limits in $PEER_RULES", errNotServed)
	}
	if _, warm := d.warm[j.limits]; warm {
		return d, nil
	}
	if err := d.warmUp(ctx, j, b.cfg.WarmUp); err != nil {
		return nil, err
	}
	return d, d.yieldCores()
}

// load returns the requests of this round. They are from the same customers for each deployment.
func (b *jobBench) load(j job, d *deployment) load.Plan {
	plan := load.Plan{
		Callers: j.callers, Rate: j.rate, Time: b.cfg.Time, Seed: b.seed, Repeats: j.repeats, Together: j.together,
		Draw: func(r *rand.Rand) load.Request { return j.limits.request(d.system, r.IntN(j.keys)) },
	}
	if j.limits == smallRate {
		plan.Draw = newAddress
	}
	if j.limits == twoSmallRates {
		plan.Draw = newAddressAndKey
	}
	if j.limits == steadyRates {
		plan.Draw = drawSteady()
	}
	if j.limits == largePlan || d.skewed {
		plan.Draw = func(r *rand.Rand) load.Request { return j.limits.request(d.system, drawSkewed(r, j.keys)) }
	}
	return plan
}

// finish checks that distances have held and that budgets were booked. Then it takes the profiles of the
// job's first deployment.
func (b *jobBench) finish(ctx context.Context, j job, served []*deployment) error {
	for _, d := range served {
		if err := d.checkDistances(ctx); err != nil {
			return err
		}
		if !j.limits.haveBudget() || d.world == nil {
			continue
		}
		var admins []string
		for _, c := range d.world.Coordinators() {
			admins = append(admins, c.AdminAddr())
		}
		if err := awaitBooking(ctx, admins...); err != nil {
			return errors.Join(err, d.world.Died())
		}
	}
	if b.cfg.Profiles == "" || len(served) == 0 || served[0].system == Peer || j.callers == 0 {
		return nil
	}
	b.progress("%s: profiles", j.name)
	b.seed++
	return served[0].profile(ctx, b.load(j, served[0]), b.cfg.Profiles, j.name)
}
