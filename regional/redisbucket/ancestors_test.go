package redisbucket

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Each case ends with an agent that has not seen the first incarnation end, while an old primary may still serve it.
func TestAStoreNamesItsAncestorsAndThoseThatItSawEnd(t *testing.T) {
	t.Parallel()
	for reason, tt := range map[string]struct{ keepsData, agentsRestart bool }{
		"the data names them":     {keepsData: true, agentsRestart: true},
		"the agent has seen them": {},
	} {
		r := redistest.Run(t)
		s := openAt(t, r.URL(), nil)
		var lives []string
		var last quota.Incarnation
		for life := range 3 {
			eventually(t, "another incarnation", func() bool {
				st, err := s.State(t.Context())
				if err != nil || st.Incarnation == last.ID {
					return false
				}
				last = quota.Incarnation{ID: st.Incarnation, Ancestors: st.Ancestors, Witnessed: st.Witnessed}
				return true
			})
			lives = append(lives, last.ID)
			if life == 2 {
				break
			}
			succeed(t, r.Save(), r.Restart(tt.keepsData))
			if prefix := s.cfg.Prefix; tt.agentsRestart {
				s = openAt(t, r.URL(), func(c *Config) { c.Prefix = prefix })
			}
		}
		for _, id := range lives {
			isAncestor := id != last.ID
			if last.DescendsFrom(id) != isAncestor || last.Succeeds(id) != (isAncestor && !tt.agentsRestart) {
				t.Errorf("%s: have %+v after %v", reason, last, lives)
			}
		}
	}
}
