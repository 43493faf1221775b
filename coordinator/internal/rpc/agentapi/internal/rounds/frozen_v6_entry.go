package rounds

import (
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkIfVersion6 validates entries in the format of cluster version 6 and older, which lack made_us. Such an entry
// must have no other timestamp, and must be the only one for its key.
func (s keySet) checkIfVersion6(e *quoratev1.Spent, shard int) error {
	if e.GetMadeUs() != 0 {
		return nil
	}
	if max(e.GetLatestUs(), e.GetNettedUs()) != 0 {
		return malformed("made_us", "is required with latest_us or netted_us")
	}
	_, err := s.add(e.GetKey(), usage.Only(shard))
	return err
}
