package memory

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Mark stores value under the name of a settlement unless it has one, and returns the value that it has now. It is for quorate's own use.
func (s *Store) Mark(ctx context.Context, name, value string) (first string, err error) {
	err = s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		first = s.marks.Mark(time.UnixMicro(int64(now)), name, value)
		return nil
	})
	return first, err
}
