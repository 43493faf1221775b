package memory

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// Mark implements enforce.Marks. It is for quorate's own use.
func (s *Store) Mark(ctx context.Context, marks []enforce.Mark) (first []string, err error) {
	err = s.do(ctx, func(_ *bucket.Store, now quota.Micros) error {
		for _, m := range marks {
			first = append(first, s.marks.Mark(time.UnixMicro(int64(now)), m.Name, m.Value))
		}
		return nil
	})
	return first, err
}

// Partitions implements enforce.Marks. It is for quorate's own use.
func (*Store) Partitions() int { return 1 }

// takeMarked is Take with a mark. The caller holds the mutex.
func (s *Store) takeMarked(now quota.Micros, t *enforce.Take) (enforce.TakeResult, error) {
	wall := time.UnixMicro(int64(now))
	res, err := t.InUnlessMarked(s.marks.Find(wall, t.Mark.Name), s.bucket, &s.lines, now, now)
	if res.Admitted {
		s.marks.Mark(wall, t.Mark.Name, t.Mark.Value)
	}
	return res, err
}
