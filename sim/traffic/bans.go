package traffic

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/core/strikes"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
)

// reportDelay is how long a denial takes to reach the leader: agents report twice a second. The leader then commits
// the ban at its next whole second.
const reportDelay = quota.Second / 2

// bans applies `ban` in one simulated cluster. The agents choose the denials that count, and the leader's own counter
// judges them. Only the messages between them are left out, and replaced by reportDelay.
type bans struct {
	set     *rules.Set
	limits  map[limitName]banningLimit
	zero    quota.Micros // of the counter's clock
	counter *strikes.Counter

	pending []pendingBan // the earliest first, and of those the longest
	active  map[quota.Key]activeBan
	index   *rules.Blocks // of active
	// clients has the first maxHits banned clients, and total counts all bans.
	clients map[quota.Offender]*BannedKey
	total   int
}

type limitName struct{ rule, limit string }

type banningLimit struct {
	rule *rules.Rule
	ban  rules.Ban
}

type pendingBan struct {
	strikes.Verdict
	begins quota.Micros
}

type activeBan struct {
	quota.Block
	rule   *rules.Rule
	client *BannedKey
}

func newBans(set *rules.Set, from quota.Micros) *bans {
	b := &bans{
		set: set, zero: from - from%quota.Second, counter: strikes.New(), limits: map[limitName]banningLimit{},
		active: map[quota.Key]activeBan{}, clients: map[quota.Offender]*BannedKey{},
	}
	for _, r := range set.Rules() {
		for _, l := range r.Limits {
			if l.Ban != nil {
				b.limits[limitName{r.ID, l.Name}] = banningLimit{r, *l.Ban}
			}
		}
	}
	return b
}

// count counts a denial towards a ban.
func (b *bans) count(at quota.Micros, o quota.Offender) {
	now := b.clock(at)
	b.counter.Add(now, o, b.limits[limitName{o.Rule, o.Limit}].ban, now)
	for _, v := range b.counter.TakeDue() {
		nextSecond := (at+reportDelay)/quota.Second + 1
		b.pending = append(b.pending, pendingBan{v, nextSecond * quota.Second})
		slices.SortStableFunc(b.pending, func(a, b pendingBan) int {
			return cmp.Or(cmp.Compare(a.begins, b.begins), cmp.Compare(b.Ban.For, a.Ban.For))
		})
	}
}

func (b *bans) clock(at quota.Micros) time.Duration { return (at - b.zero).Duration() }

// advance puts the bans into effect that have begun by now.
func (b *bans) advance(now quota.Micros) {
	begun := 0
	for begun < len(b.pending) && b.pending[begun].begins <= now {
		b.begin(b.pending[begun])
		begun++
	}
	if begun == 0 {
		return
	}
	b.pending = b.pending[begun:]
	maps.DeleteFunc(b.active, func(_ quota.Key, a activeBan) bool { return a.Over(now) })
	b.index = b.index.With(func(yield func(quota.Block) bool) {
		for _, a := range b.active {
			if !yield(a.Block) {
				return
			}
		}
	})
}

// finish counts the bans that the last requests of the logs have caused.
func (b *bans) finish() {
	if n := len(b.pending); n > 0 {
		b.advance(b.pending[n-1].begins)
	}
}

// begin leaves a ban that is in effect as it is, as the leader does.
func (b *bans) begin(p pendingBan) {
	if was, ok := b.active[p.Key]; ok && !was.Over(p.begins) {
		b.counter.Restart(b.clock(p.begins), p.Offender)
		return
	}
	id := quota.Offender{Key: p.Key, Rule: p.Rule}
	client := b.clients[id]
	if client == nil {
		client = &BannedKey{Key: shown(string(p.Key)), Rule: p.Rule, First: utc(p.begins)}
	}
	if len(b.clients) < maxHits {
		b.clients[id] = client
	}
	client.Bans++
	b.total++
	until := int64((p.begins + quota.MicrosOf(p.Ban.For)) / quota.Second)
	b.active[p.Key] = activeBan{quota.Block{Key: p.Key, Until: until}, b.limits[limitName{p.Rule, p.Limit}].rule, client}
}

// deny returns the decision about a request that a ban denies. As in an agent, no limit is charged for it. The denial
// is attributed to the descriptor of the banning rule.
func (b *bans) deny(r *played) (d enforce.Decision, isBanned bool) {
	b.advance(r.at)
	var denying map[*rules.Rule]*BannedKey
	note := func(block quota.Block) bool {
		if block.Over(r.at) {
			return true
		}
		if denying == nil {
			denying = map[*rules.Rule]*BannedKey{}
		}
		ban := b.active[block.Key]
		denying[ban.rule] = ban.client
		return true
	}
	for _, descriptor := range r.Descriptors {
		b.index.EachUnder(b.set, r.Domain, descriptor.Entries, note)
		if b.set.HasAliases(descriptor.Entries) {
			b.index.EachOfAliases(b.set, r.Domain, descriptor.Entries, nil, normal.IPv6Bits, note)
		}
	}
	if denying == nil {
		return d, false
	}
	for _, client := range denying {
		client.Denied++
	}
	d.Over = true
	for _, descriptor := range r.Descriptors {
		rule := b.set.Match(r.Domain, b.set.Folded(r.Domain, descriptor.Entries))
		d.Statuses = append(d.Statuses, enforce.Status{Rule: rule, Over: denying[rule] != nil})
	}
	return d, true
}
