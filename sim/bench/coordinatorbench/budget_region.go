package coordinatorbench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

// budgetRules has a monthly plan, of which no customer uses much.
const budgetRules = `
domain: bench
descriptors:
- {key: user, rate_limit: {unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}}
`

const (
	// roundGap is the pause between two rounds of an agent, and hurriedGap the same if somebody waits.
	roundGap, hurriedGap = 100 * time.Millisecond, 10 * time.Millisecond
	// maxEntries bounds the entries of one round, which then has about a megabyte.
	maxEntries = 20_000
	// valueBytes is the length of the name of a customer. It gives keys of about 40 bytes.
	valueBytes = 24
)

// customers makes the keys of budgetRules.
type customers struct{ rule *atomic.Pointer[rules.Rule] }

func newCustomers() (customers, error) {
	c := customers{new(atomic.Pointer[rules.Rule])}
	return c, c.decideBy(budgetRules)
}

// decideBy has all copies of c make the keys of another document.
func (c customers) decideBy(document string) error {
	set, err := rules.Parse([]quota.Source{{Name: "bench.yaml", Text: document}})
	if err == nil {
		c.rule.Store(set.Budgets()[0].Rule)
	}
	return err
}

func customerName(n int) string { return fmt.Sprintf("%0*d", valueBytes, n) }

func (c customers) key(n int) []byte {
	return c.rule.Load().AppendBudgetKey(nil, "bench", []rules.Entry{{Key: "user", Value: customerName(n)}}, 0)
}

// spender is a region that spends budgets. Its agent and its store are played here.
type spender struct {
	customers
	session *region
	// The region's customers are those from first on, each third one, and count in all.
	first, count int
	// perSecond is how many of them spend a token each second, in turn. With 0 each does so once, as fast as it is booked.
	perSecond atomic.Int64
	// ballast is the length of a key that each batch has besides, 0 for none.
	ballast atomic.Int64

	booked, hints, exceptions, lostSessions atomic.Int64
	bookings                                pauses
	// underFirstName counts those of the exceptions that a rename of the budget has yet to recall.
	underFirstName atomic.Int64
	// awaited is the change of a record that the region looks for in its hints, nil for none.
	awaited atomic.Pointer[awaitedChange]

	due  atomic.Uint64 // the lines that the leader waits for
	wake chan struct{} // holds a token when due has changed

	lines [usage.Shards]line
	spent int       // tokens so far
	until time.Time // up to when they are spent
}

// line is what the region's store has of one shard.
type line struct {
	last       uint64
	first      bool
	open       []*quoratev1.Spent
	sealed     *quoratev1.Batch
	exceptions map[string]bool
}

func newSpender(i, accounts int, c customers) *spender {
	return &spender{
		customers: c, session: newRegion(names[i], i, nil), wake: make(chan struct{}, 1),
		first: i, count: (accounts - i + len(names) - 1) / len(names),
	}
}

// run speaks for the region until ctx ends, to whichever node leads.
func (s *spender) run(ctx context.Context, world *live.World) {
	for ctx.Err() == nil {
		if leader, err := world.Leader(ctx); err == nil {
			s.follow(ctx, leader.GRPCAddr())
		}
		sleep(ctx, roundGap, nil)
	}
}

// follow keeps the session and runs rounds with one leader, until a call fails.
func (s *spender) follow(ctx context.Context, addr string) {
	conn, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)))
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	client := quoratev1.NewBudgetClient(conn)
	sender := &quoratev1.Sender{Region: s.session.req.Region, Agent: s.session.req.Agent, Incarnation: s.session.req.Incarnation.ID}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var running sync.WaitGroup
	for _, step := range []func() error{
		func() error { return s.keepSession(ctx, addr) },
		func() error { return s.poll(ctx, client, sender) },
		func() error { return s.round(ctx, client, sender) },
	} {
		running.Go(func() {
			for ctx.Err() == nil {
				if step() != nil {
					cancel()
				}
			}
		})
	}
	running.Wait()
}

func (s *spender) keepSession(ctx context.Context, addr string) error {
	err := s.session.connect(ctx, addr)
	if err == nil {
		err = s.session.run(ctx, nil)
	}
	if errors.Is(err, errSessionLost) {
		s.lostSessions.Add(1)
		s.session.req.Session = 0
	}
	return err
}

func (s *spender) poll(ctx context.Context, client quoratev1.BudgetClient, sender *quoratev1.Sender) error {
	answer, err := client.Due(ctx, &quoratev1.DueRequest{Sender: sender})
	s.hurry(answer.GetLines())
	return err
}

func (s *spender) hurry(lines uint64) {
	if s.due.Or(lines); lines != 0 {
		select {
		case s.wake <- struct{}{}:
		default:
		}
	}
}

// round runs one round, and waits until the next one is due.
func (s *spender) round(ctx context.Context, client quoratev1.BudgetClient, sender *quoratev1.Sender) error {
	behind := s.spend(time.Now())
	if batches := s.seal(); len(batches) > 0 {
		answer, err := client.Book(ctx, &quoratev1.BookRequest{Sender: sender, Batches: batches, WallUs: time.Now().UnixMicro()})
		if err != nil {
			return err
		}
		for _, a := range answer.GetAnswers() {
			s.apply(a)
		}
		s.hurry(answer.GetAgain())
	}
	if sleep(ctx, hurriedGap, nil); !behind && s.ballast.Load() == 0 {
		sleep(ctx, roundGap-hurriedGap, s.wake)
	}
	return nil
}

// spend opens the entries that are due by now, and reports whether more are. Like an agent that is not ready, it waits for its tables.
func (s *spender) spend(now time.Time) (behind bool) {
	for i := range s.lines {
		if l := &s.lines[i]; l.last == 0 || len(l.open) > 0 {
			return true
		}
	}
	n, most := s.count-s.spent, min(maxEntries, s.count) // a batch has each key once
	if rate := s.perSecond.Load(); rate == 0 {
		s.until = now
	} else {
		n = int(now.Sub(s.until).Seconds() * float64(rate))
		s.until = s.until.Add(time.Duration(min(n, most)) * time.Second / time.Duration(rate))
	}
	for range min(n, most) {
		key := s.key(s.spent%s.count*len(names) + s.first)
		l := &s.lines[usage.ShardOf(quota.Key(key))]
		l.open = append(l.open, entryAt(now, key, quota.Token))
		s.spent++
	}
	return n > most
}

// entryAt returns an entry with its time, as agents send it. Without one, it would be booked as in cluster version 6.
func entryAt(now time.Time, key []byte, net quota.Tokens) *quoratev1.Spent {
	return &quoratev1.Spent{Key: key, NetMicrotokens: int64(net), MadeUs: now.UnixMicro(), LatestUs: now.UnixMicro()}
}

// seal returns the batches of a round.
func (s *spender) seal() (batches []*quoratev1.Batch) {
	due, ballast := usage.Set(s.due.Swap(0)), int(s.ballast.Load())
	for shard := range s.lines {
		l := &s.lines[shard]
		if l.sealed == nil && (len(l.open) > 0 || l.last == 0 || due.Has(shard) || ballast > 0) {
			if ballast > 0 {
				l.open = append(l.open, entryAt(time.Now(), longKey(shard, ballast), 0))
			}
			l.sealed = &quoratev1.Batch{Shard: uint32(shard), Id: max(1, l.last+1), Prev: l.last, First: l.first, Entries: l.open}
			l.open = nil
		}
		if l.sealed != nil {
			batches = append(batches, l.sealed)
		}
	}
	return batches
}

// longKey returns a key of a shard that no rule counts.
func longKey(shard, bytes int) []byte {
	for n := 0; ; n++ {
		if descriptor := fmt.Sprint("ballast|n=", n); usage.ShardOf(quota.Key(descriptor)) == shard {
			return []byte(descriptor + "#" + strings.Repeat("x", bytes))
		}
	}
}

func (s *spender) apply(a *quoratev1.LineAnswer) {
	l := &s.lines[a.GetShard()]
	if l.first = a.GetLast() != a.GetTo(); l.first {
		for name := range l.exceptions {
			s.countException(name, -1)
		}
		l.exceptions = map[string]bool{}
	} else {
		s.bookings.end(time.Now())
		for _, e := range l.sealed.GetEntries() {
			s.booked.Add(e.GetNetMicrotokens() / int64(quota.Token))
		}
	}
	l.last, l.sealed = a.GetLast(), nil
	for _, e := range a.GetExceptions() {
		name := string(e.GetName())
		had := len(l.exceptions)
		if e.GetMicrotokens() == int64(usage.None) {
			delete(l.exceptions, name)
		} else {
			l.exceptions[name] = true
		}
		s.countException(name, len(l.exceptions)-had)
	}
	s.hints.Add(int64(len(a.GetHints())))
	if c := s.awaited.Load(); c != nil && slices.ContainsFunc(a.GetHints(), c.isIn) && s.awaited.CompareAndSwap(c, nil) {
		c.arrived <- time.Now()
	}
}

func (s *spender) countException(name string, change int) {
	s.exceptions.Add(int64(change))
	if strings.HasSuffix(name, "#"+firstName) {
		s.underFirstName.Add(int64(change))
	}
}

// sleep waits for a time, or until it is woken or ctx ends.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) {
	select {
	case <-ctx.Done():
	case <-wake:
	case <-time.After(d):
	}
}
