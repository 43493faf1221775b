package lease

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// When a limit of 0 ends, the pool gets the tokens, and the standing share grows without any.
func TestARemovedResetBringsNoStandingShare(t *testing.T) {
	for resets := range uint64(4) {
		r := newRegion(t, true)
		edit := func(limits ...quota.KeyLimit) {
			c := config(r.cur.Version+1, doc(100, 100, 0.2, 1))
			c.Limits = limits
			r.adopt(c, r.cur)
		}
		r.adopt(single(1, 0), nil)
		edit()
		for n := range resets {
			edit(quota.KeyLimit{Key: key, Reset: 3 + n})
			if st := r.cur.StandingOf(rules.Renamed(key, 3+n), r.now); st.Base != st.Burst {
				t.Errorf("the new name has %v of %v tokens", st.Base, st.Burst)
			}
		}
		for range 2 {
			edit()
			if have := r.level(0); have != 0 {
				t.Errorf("%d resets: the old name has %v tokens in configuration %d", resets, have, r.cur.Version)
			}
		}
	}
}
