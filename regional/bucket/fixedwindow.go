package bucket

import "github.com/quorate/quorate/coordinator/quota"

// Nothing refills the bucket of a fixed window. So its level is what the region has, whatever its lease allows, and
// no other region can have these tokens. A lease only says how many of them the region keeps when it is applied. The
// region goes on with it when its session has ended, and what it has spent can be given back.

// keeps reports whether the last lease of a fixed window counts, or its release. No session ends it. But coordinators that
// have begun anew, or from a backup, do not know it, and give out the whole limit again.
func (r Region) keeps(rec Record) bool {
	latest := max(r.Session, r.MinSession) // between two sessions, only MinSession names the coordinators
	return rec.Epoch > 0 && (latest == 0 || latest.Life() == rec.Session.Life())
}

// spend returns what is spent of a fixed window after the level has changed.
func spend(spent, was, level quota.Tokens) quota.Tokens { return min(spent+was-level, quota.MaxTokens) }

// fixedBalance is balance for a fixed window.
func (r Region) fixedBalance(time, high quota.Micros, rec Record, found bool, st Standing, mode Mode) (b Balance, at quota.Micros) {
	b = Balance{Holding: OnStanding, Capacity: st.Capacity, Level: st.Base, Missing: !found}
	at, live, kept := time, r.live(high), found && !rec.Released && r.keeps(rec)
	if found {
		at, b.Level, b.Spent = max(time, rec.At), rec.Level, rec.Spent
		var back quota.Tokens
		if rec.Released && r.keeps(rec) && rec.Lease.Rate.Tokens <= st.Burst {
			// The region had spent this before the release, and got it back since. Nobody else has it.
			back = max(0, rec.Lease.Burst-rec.Spent)
		}
		if rec.At <= st.Since && !kept { // the share may have been smaller
			b.Level = min(b.Level, st.Base+back)
		}
		if !kept { // others may have the rest, also if the share was larger before
			b.Level = min(b.Level, st.Burst+back)
		}
		if st.Whole {
			b.Level = st.Burst - rec.Spent
		}
	}
	switch {
	case !live && mode == ModeDeny:
		b.Holding = Denied
	case !live && mode == ModeAllow:
		b.Holding = Allowed
	case kept:
		b.Holding, b.Capacity = OnLease, rec.Lease
		if !live {
			b.Holding = OnHold
		}
		if !live && mode == ModeShareOnly {
			b.withheld = max(0, b.Level-max(0, st.Burst-b.Spent))
			b.Level -= b.withheld
		}
		if r.leased(rec) {
			b.Epoch = rec.Epoch
		}
	case st.Burst <= 0:
		b.Holding, b.Capacity.Rate.Tokens, b.Capacity.Burst = OnNothing, 0, 0
	}
	return b, at
}
