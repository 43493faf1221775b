package bench

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check"
	"github.com/quorate/quorate/sim/internal/plan"
)

// request is one request of a workload.
type request struct {
	at     quota.Micros
	region int
	key    int
	cost   quota.Tokens
}

// stream is the requests of one load. The embedded request is the next one.
type stream struct {
	request
	order int
	from  *plan.Requests
}

type streams []*stream

func (s streams) Len() int { return len(s) }
func (s streams) Less(i, j int) bool {
	return s[i].at < s[j].at || s[i].at == s[j].at && s[i].order < s[j].order
}
func (s streams) Swap(i, j int) { s[i], s[j] = s[j], s[i] }
func (s *streams) Push(x any)   { *s = append(*s, x.(*stream)) }
func (s *streams) Pop() any {
	old := *s
	x := old[len(old)-1]
	*s = old[:len(old)-1]
	return x
}

func (s *stream) next() bool {
	at, key, cost, ok := s.from.Next()
	s.at, s.key, s.cost = at, key, quota.Whole(uint64(cost))
	return ok
}

// each calls f with the requests of a plan in the order of time. They are the same that sim.Run
// sends.
func each(p plan.Plan, seed uint64, f func(request)) {
	var all streams
	for i, l := range p.Load {
		s := &stream{order: i, from: plan.NewRequests(l, seed, uint64(i+1))}
		for r := range p.Regions {
			if p.Regions[r].Name == l.Region {
				s.region = r
			}
		}
		if s.next() {
			all = append(all, s)
		}
	}
	heap.Init(&all)
	for len(all) > 0 && p.Start+all[0].at <= p.Duration {
		f(all[0].request)
		if all[0].next() {
			heap.Fix(&all, 0)
		} else {
			heap.Pop(&all)
		}
	}
}

// system is a limiter in several regions. Its clocks are exact and its stores never fail.
type system interface {
	// offer sends one request for a key and reports whether it is admitted.
	offer(r request) bool
}

// level is a token bucket that starts full.
type level struct {
	tokens quota.Tokens
	at     quota.Micros
}

func (l *level) refill(c quota.Capacity, now quota.Micros) {
	filled, unspent := c.Refill(l.tokens, now-l.at)
	l.tokens, l.at = filled, now-unspent
}

// buckets has an independent bucket for each region and key, all with the same capacity.
type buckets struct {
	capacity quota.Capacity
	levels   map[[2]int]*level
}

func newBuckets(c quota.Capacity) *buckets { return &buckets{c, map[[2]int]*level{}} }

func (b *buckets) offer(r request) bool {
	id := [2]int{r.region, r.key}
	l := b.levels[id]
	if l == nil {
		l = &level{b.capacity.Burst, r.at}
		b.levels[id] = l
	}
	l.refill(b.capacity, r.at)
	if l.tokens < r.cost {
		return false
	}
	l.tokens -= r.cost
	return true
}

// gossip has a bucket in each region. When a message of another region arrives, it takes the tokens
// that this region has admitted. Messages from and to a region that is cut off arrive after the
// cut.
type gossip struct {
	*buckets
	regions int
	cuts    []cut
	since   map[[2]int]quota.Tokens // admitted since the last message
	next    quota.Micros
	posts   []post
}

type post struct {
	at       quota.Micros
	from, to int
	counts   map[int]quota.Tokens // by key
}

// cut is the time in which a region is cut off.
type cut struct {
	region   int
	from, to quota.Micros
}

// cutsOf returns the cuts of a plan.
func cutsOf(p plan.Plan) (all []cut) {
	for _, e := range p.Events {
		region := slices.IndexFunc(p.Regions, func(r plan.Region) bool { return r.Name == e.Region })
		switch e.Kind {
		case plan.Cut:
			all = append(all, cut{region, e.At, p.Duration})
		case plan.Mend:
			all[len(all)-1].to = e.At
		}
	}
	return all
}

const gossipEvery = quota.Second / 10

func newGossip(c quota.Capacity, p plan.Plan) *gossip {
	return &gossip{buckets: newBuckets(c), regions: len(p.Regions), cuts: cutsOf(p), since: map[[2]int]quota.Tokens{}, next: gossipEvery}
}

// send schedules the arrival of a message.
func (g *gossip) send(p post) {
	for _, c := range g.cuts {
		if (c.region == p.from || c.region == p.to) && p.at >= c.from && p.at < c.to {
			p.at = c.to
		}
	}
	p.at += oneWay
	i, _ := slices.BinarySearchFunc(g.posts, p.at+1, func(p post, at quota.Micros) int { return cmp.Compare(p.at, at) })
	g.posts = slices.Insert(g.posts, i, p)
}

func (g *gossip) offer(r request) bool {
	for g.next <= r.at {
		for from := range g.regions {
			counts := map[int]quota.Tokens{}
			for id, n := range g.since {
				if id[0] == from {
					counts[id[1]] = n
				}
			}
			for to := range g.regions {
				if to != from && len(counts) > 0 {
					g.send(post{g.next, from, to, counts})
				}
			}
		}
		clear(g.since)
		g.next += gossipEvery
	}
	for len(g.posts) > 0 && g.posts[0].at <= r.at {
		p := g.posts[0]
		g.posts = g.posts[1:]
		for key, n := range p.counts {
			id := [2]int{p.to, key}
			l := g.levels[id]
			if l == nil {
				l = &level{g.capacity.Burst, p.at}
				g.levels[id] = l
			}
			l.refill(g.capacity, p.at)
			l.tokens -= n
		}
	}
	if !g.buckets.offer(r) {
		return false
	}
	g.since[[2]int{r.region, r.key}] += r.cost
	return true
}

// limitOf returns the limit of a plan. All its keys have the same.
func limitOf(p plan.Plan) (quota.Capacity, error) {
	set, err := rules.Parse(p.Rules)
	if err != nil {
		return quota.Capacity{}, err
	}
	return set.Match(p.Keys[0].Domain, p.Keys[0].Entries).Limits[0].Capacity, nil
}

// measure sends all requests of a plan to a system and audits what it admits.
func measure(p plan.Plan, seed uint64, limit quota.Capacity, s system) Result {
	var out Result
	meters, ideals, references := map[int]*check.Meter{}, map[int]*check.Ideal{}, map[int]check.Reference{}
	var offered, admitted, ideal, wrong quota.Tokens
	each(p, seed, func(r request) {
		m := meters[r.key]
		if m == nil {
			m = check.NewMeter(limit)
			meters[r.key], ideals[r.key], references[r.key] = m, check.NewIdeal(limit), check.Reference{check.NewMeter(limit)}
		}
		offered += r.cost
		if ideals[r.key].Offer(r.at, r.cost) {
			ideal += r.cost
		}
		switch {
		case s.offer(r):
			m.Admit(r.at, r.cost)
			references[r.key].Admit(r.at, r.cost)
			admitted += r.cost
		case references[r.key].Deny(r.at, r.cost):
			wrong += r.cost
		}
	})
	for _, m := range meters {
		out.OvershootTokens = max(out.OvershootTokens, inTokens(max(0, -m.Worst())))
	}
	out.Utilization, out.WrongDenials = part(admitted, ideal, 1), part(wrong, offered, 0)
	return out
}

func inTokens(t quota.Tokens) float64 { return float64(t) / float64(quota.Token) }
