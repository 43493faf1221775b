package ledger

import "github.com/quorate/quorate/coordinator/quota"

// A limit with fixed windows has a key, and so an account, for each window (rules.Window). All tokens
// exist when the window begins, in the pool and in the standing shares. Only a raised limit adds more.
//
// So the pool of a window that is over may never be full again. When may its account be forgotten? The
// clocks of the agents decide which window it is, and the ledger has no such clock. But when an account
// changes, some agent is in its window. When the length of the window has passed since then, this agent
// has left the window. After a margin all others have left it too, if their clocks differ by less than
// the margin. An agent whose clock is further behind would get the same window again.

const (
	// The margin is as long as the window, within these bounds.
	leastMargin = 600 * quota.Second
	mostMargin  = 3600 * quota.Second
)

// windowSpan returns how long after a use of a window no agent can still be in it.
func windowSpan(length quota.Micros) quota.Micros {
	// Two clocks differ by 1 % at most; twice that is for certain.
	return length + length/50 + min(max(length, leastMargin), mostMargin)
}

// beginsAfter returns how long to wait after a moment until every agent is in a window that began after
// that moment. per is the nominal period of the limit.
func beginsAfter(per quota.Micros) quota.Micros {
	const skew, day = 60 * quota.Second, 86400 * quota.Second
	if per >= day {
		per += per/24 + 26*3600*quota.Second // a month of 31 days, in which clocks are put back
	}
	return per + per/50 + 2*skew
}

// InFixedWindow reports whether the account is that of one fixed window, which is never refilled.
func (a *Account) InFixedWindow() bool { return a.remembers() && a.sliding() == 0 }

// Left returns how long after the ledger time clock the account of a fixed window must be kept, if it does
// not change; 0 if it may be dropped.
func (a *Account) Left(clock quota.Micros) quota.Micros {
	return max(0, a.at+a.keepFor-clock)
}

// over reports whether no agent can be in the account's window any more.
func (a *Account) over(clock quota.Micros) bool { return a.remembers() && a.Left(clock) == 0 }

// What a customer can still spend of a window follows from the limits and shares that were in force in it, and not from the
// order in which they changed:
//
//   - All regions together never admit more than the highest limit of the window. Of that, the shares may have spent as much
//     as they had at most.
//   - What a customer has used stays used if the limit changes.
//
// Accounts of unseen keys remember this for all windows that some agent may still be in. Slots of a sliding window are in use
// for one window, so the accounts of their unseen keys do the same.
type Memory struct {
	// Most begins with the oldest moment that counts. Each time when the limit was lowered follows, because a window that began after
	// that had no higher limit. Of the times since a key got its account, only the last one is kept. Unused places repeat a moment.
	Most [4]Most
	// Whole is what the pool would have if regions had taken nothing but their standing shares. It is as of the last change of
	// the limit or the shares.
	Whole quota.Tokens
	// Least is the smallest standing shares of all regions together since Window began. Shares that grow get no tokens.
	Least quota.Tokens
	// Window is when the window began, in Unix time. For unseen keys it is the latest window in which one got an account.
	Window quota.Micros
}

// Most is the most that there was since some moment.
type Most struct {
	Limit  quota.Tokens
	Shares quota.Tokens // of all regions together
}

// covers reports whether a younger moment can be forgotten, because it allows no less than m.
func (m Most) covers(other Most) bool { return m.Limit <= other.Limit && m.Shares >= other.Shares }

// pool is what regions can have had beyond their shares.
func (m Most) pool() quota.Tokens { return m.Limit - m.Shares }

// remembers reports whether the account has a memory.
func (a *Account) remembers() bool { return a.keepFor > 0 }

// whole computes Memory.Whole.
func (a *Account) whole() quota.Tokens {
	whole := a.split.Limit.Burst - a.inShares()
	for _, m := range a.Most {
		whole = min(whole, m.pool())
	}
	return whole
}

// inShare returns the tokens of a region's standing share in a fixed window, 0 for other algorithms.
func (a *Account) inShare(region string) quota.Tokens {
	share, sum := a.Share(region).Burst, a.split.Sum.Burst
	switch {
	case !a.InFixedWindow():
		return 0
	case a.Least >= sum:
		return share
	}
	return min(share, quota.Whole(uint64((share.Part(a.Least, sum) + quota.Token - 1).Floor())))
}

// inShares returns the tokens that came with the standing shares of all regions. Shares that have grown in the window
// have got none. But unseen keys can be in a window that has just begun.
func (a *Account) inShares() quota.Tokens {
	sum := a.split.Sum.Burst
	for _, s := range a.split.Shares {
		if a.unseen == "" && a.doubtUntil == 0 && a.holding(s.Region) == nil {
			sum += a.inShare(s.Region) - s.Burst
		}
	}
	for i := range a.held {
		sum += a.held[i].Began - a.Share(a.held[i].Region).Burst
	}
	return sum
}

// beginWindow makes the account that of a window in which only the present limit was in force.
func (a *Account) beginWindow() {
	m := Most{a.split.Limit.Burst, a.split.Sum.Burst}
	a.Memory = Memory{Most: [4]Most{m, m, m, m}, Least: a.Least, Window: a.Window}
	a.Whole = a.whole()
	a.level = a.Whole
}

// openWindow opens the account of a window with the memory of the unseen keys.
func (a *Account) openWindow(u *Account, clock quota.Micros) {
	window, least := a.Window, a.Least
	if !u.over(clock) {
		last := u.Most[len(u.Most)-1]
		a.Memory = u.Memory
		a.add(last)
	}
	if a.Window, a.Least = window, least; u.Window == window { // another one may have begun after the shares had grown
		a.Least = min(least, u.Least)
	}
	a.Whole = a.whole()
	a.level = a.Whole
}

// sawWindow remembers the window of a new account for the unseen keys, if it is a later one.
func (l *Ledger) sawWindow(a *Account) {
	if u := l.unseenLike(a); u != nil && a.InFixedWindow() && a.Window > u.Window {
		l.uncount(u)
		u.Window, u.Least = a.Window, u.split.Sum.Burst
		l.count(u)
	}
}

// adoptWindow is adopt for an account with a memory. shared is what the standing shares may have spent until now. Shares that
// grow get no tokens.
func (a *Account) adoptWindow(next *split, shared quota.Tokens) {
	m, was := &a.Memory, a.split
	before := min(m.Whole, a.whole()) // regions can have got more than they had, when they released their leases
	for i := range m.Most {
		m.Most[i].Shares = max(m.Most[i].Shares, shared)
	}
	oldest := &m.Most[0]
	if oldest.Shares = max(oldest.Shares, shared+was.Excess); was.Orphaned && !next.Orphaned && next.Limit.Window > 0 {
		oldest.Shares += next.Sum.Burst // regions begin anew with a limit that did not count the key
	}
	switch now := (Most{Limit: next.Limit.Burst}); {
	case now.Limit >= was.Limit.Burst:
	case a.unseen == "":
		m.Most[len(m.Most)-1] = now
	default:
		m.add(now)
	}
	for i := range m.Most {
		m.Most[i].Limit = max(m.Most[i].Limit, next.Limit.Burst)
	}
	a.split = next
	m.Least = min(m.Least, next.Sum.Burst)
	// A gain never takes Whole above a.whole(). Otherwise a limit that is lowered and raised again could gain more than it has lost.
	change := min(a.whole()-before, max(0, a.whole()-m.Whole))
	m.Whole += change
	a.level += change
}

// add adds a moment. If there are too many, the two oldest become one, which allows no more than they did.
func (m *Memory) add(newest Most) {
	all, i := m.Most[:], 0
	for i < len(all)-1 && !all[i].covers(all[i+1]) {
		i++
	}
	if i == len(all)-1 {
		i = 0
		all[0].Limit = all[0].Shares + min(all[0].pool(), all[1].pool())
	}
	copy(all[i+1:], all[i+2:])
	all[len(all)-1] = newest
}

// inPool returns the tokens that the pool has for regions. It has room for its burst only, and regions can owe only what they
// have.
func (a *Account) inPool() quota.Tokens {
	room := a.Pool().Burst
	return min(max(a.level, room-a.split.Limit.Burst), max(room, 0))
}
