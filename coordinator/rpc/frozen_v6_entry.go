package rpc

import (
	"github.com/quorate/quorate/coordinator/budget"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkIfVersion6 refuses only entries in the form of cluster version 6 and older, which lack made_us. Such an entry
// has no other time either, and is the only one of its key.
func (s keySet) checkIfVersion6(e *quoratev1.Spent, shard int) error {
	if e.GetMadeUs() != 0 {
		return nil
	}
	if max(e.GetLatestUs(), e.GetNettedUs()) != 0 {
		return malformed("made_us", "is required with latest_us or netted_us")
	}
	_, err := s.add(e.GetKey(), budget.Only(shard))
	return err
}
