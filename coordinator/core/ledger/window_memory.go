package ledger

import "github.com/quorate/quorate/coordinator/quota"

// Memory is what a window remembers of edits.
//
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

// Most is the highest limit, and the largest standing shares, that were in force since some moment.
type Most struct {
	Limit  quota.Tokens
	Shares quota.Tokens // of all regions together
}

// covers reports whether a younger moment can be forgotten, because it allows no less than m.
func (m Most) covers(other Most) bool { return m.Limit <= other.Limit && m.Shares >= other.Shares }

// pool is what regions can have had beyond their shares.
func (m Most) pool() quota.Tokens { return m.Limit - m.Shares }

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

// unseenWindows is the pool of the unseen keys of a limit with fixed or sliding windows. It is only a Memory, and its
// time at is when the standing shares last lost something.
type unseenWindows struct{}

func (unseenWindows) level(u *Account, _ quota.Micros) quota.Tokens { return u.inPool() }
func (unseenWindows) overflow(*Account, moment) quota.Tokens        { return 0 }

func (unseenWindows) full(u *Account, _ quota.Micros) bool {
	return u.Most[0].Limit <= u.split.Limit.Burst && u.Most[0].Shares <= u.split.Sum.Burst
}

func (unseenWindows) adopt(u *Account, e splitChange) {
	if e.next.value == e.was.value {
		u.split = e.next // it remembers the last change
		return
	}
	if u.over(e.now.clock) { // every agent is in a window that began after that
		u.at = e.now.clock
		u.beginWindow()
	}
	if e.next.Sum.Burst+e.next.Excess < e.was.Sum.Burst+e.was.Excess {
		u.at = e.now.clock // only what shares have lost has to be remembered
	}
	doubtOrphan(u, e)
	for i := range u.Most {
		if m := &u.Most[i]; m.Shares == e.was.Sum.Burst { // and not more at an earlier time
			m.Shares -= e.freed()
		}
	}
	u.adoptWindow(e, e.was.Sum.Burst-e.freed())
}

// Left returns how long after the ledger time clock the account of a fixed window must be kept, if it does
// not change; 0 if it may be dropped.
func (a *Account) Left(clock quota.Micros) quota.Micros {
	return max(0, a.at+a.keepFor-clock)
}

// over reports whether no agent can be in the account's window any more.
func (a *Account) over(clock quota.Micros) bool { return a.keepFor > 0 && a.Left(clock) == 0 }

// beginWindow makes the account that of a window in which only the present limit was in force.
func (a *Account) beginWindow() {
	m := Most{a.split.Limit.Burst, a.split.Sum.Burst}
	a.Memory = Memory{Most: [4]Most{m, m, m, m}, Least: a.Least, Window: a.Window}
	a.Whole = a.whole()
	a.level = a.Whole
}

// whole computes Memory.Whole.
func (a *Account) whole() quota.Tokens {
	whole := a.split.Limit.Burst - a.inShares()
	for _, m := range a.Most {
		whole = min(whole, m.pool())
	}
	return whole
}

// recountShares follows the release of a lease: the share counts as it is now.
func (a *Account) recountShares() { a.Whole = max(a.Whole, a.whole()) }

// inShares returns the tokens that came with the standing shares of all regions. Shares that have grown in the window
// have got none. But unseen keys can be in a window that has just begun.
func (a *Account) inShares() quota.Tokens {
	sum := a.split.Sum.Burst
	for _, s := range a.split.Shares {
		if a.unseen == "" && a.aftermath.doubtUntil == 0 && a.holding(s.Region) == nil {
			sum += a.split.algorithm.inShare(a, s.Region) - s.Burst
		}
	}
	for i := range a.held {
		sum += a.held[i].Began - a.Share(a.held[i].Region).Burst
	}
	return sum
}

// inPool returns the tokens that the pool has for regions. It has room for its burst only, and regions can owe only what they
// have.
func (a *Account) inPool() quota.Tokens {
	room := a.Pool().Burst
	return min(max(a.level, room-a.split.Limit.Burst), max(room, 0))
}

// adoptWindow gives an account with a memory a new split. shared is what the standing shares may have spent until now. Shares that
// grow get no tokens.
func (a *Account) adoptWindow(e splitChange, shared quota.Tokens) {
	next := e.next
	m, was := &a.Memory, a.split
	before := min(m.Whole, a.whole()) // regions can have got more than they had, when they released their leases
	for i := range m.Most {
		m.Most[i].Shares = max(m.Most[i].Shares, shared)
	}
	oldest := &m.Most[0]
	oldest.Shares = max(oldest.Shares, shared+was.Excess) + e.returningSlots()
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
	if countsExcessInWindows(e.version) {
		a.countExcess(next)
	}
	a.setSplit(next)
	m.Least = min(m.Least, next.Sum.Burst)
	// A gain never takes Whole above a.whole(). Otherwise a limit that is lowered and raised again could gain more than it has lost.
	change := min(a.whole()-before, max(0, a.whole()-m.Whole))
	m.Whole += change
	a.level += change
}

// countExcess is for a region that was unavailable when a limit was lowered. Its share has shrunk only in the ledger,
// say from 6 to 5, with an Excess of 1. If the share grows again before the region has heard of the 5, it still has
// the sixth token, and the pool must not have it too.
func (a *Account) countExcess(next *split) {
	for _, was := range a.split.Shares {
		kept := min(was.Excess, next.share(was.Region).Burst-was.Burst)
		if kept <= 0 {
			continue
		}
		a.Least += kept
		if h := a.holding(was.Region); h != nil {
			// A lease from before the limit was lowered has counted these tokens already.
			h.Began = max(h.Began, min(h.Began, was.Burst)+kept)
		}
	}
}
