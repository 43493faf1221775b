package bucket

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// HandOver offers records to another count. For each key, share returns its standing share, or false to leave it alone. take then gets
// what the record has used, and the record is deleted if take returns true. It is the reference for budget_move.lua of package
// redisbucket, and is for quorate's own use.
func (s *Store) HandOver(now quota.Micros, share func(quota.Key) (Standing, bool), take func(k quota.Key, used quota.Tokens) bool) {
	for _, k := range slices.Sorted(maps.Keys(s.records)) {
		if st, ok := share(k); ok && take(k, s.used(now, k, st)) {
			delete(s.records, k)
		}
	}
}

func (s *Store) used(now quota.Micros, k quota.Key, st Standing) quota.Tokens {
	if st.Lasts > 0 {
		return s.records[k].Spent // also in an earlier incarnation
	}
	if _, ok := s.find(k); !ok {
		return 0
	}
	if st.Sliding {
		st.Since = 0 // slots that others may have used are not this region's to report
	}
	start, _, _, _ := s.TakeRuns(now, []Ask{{Key: k, Standing: st}}, nil)
	return min(start[0].Capacity.Burst-start[0].Level, quota.MaxTokens)
}
