package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// Read returns the record of key as it is stored, without refilling it; ok is
// false when there is none.
func (s *Store) Read(ctx context.Context, key quota.Key) (rec bucket.Record, ok bool, err error) {
	var text string
	get := func(c redis.Cmdable, name string) (err error) {
		switch text, err = c.Get(ctx, name).Result(); {
		case errors.Is(err, redis.Nil):
			return nil
		case redis.HasErrorPrefix(err, "WRONGTYPE"): // the server works, so the breaker must not count it
			text = "a non-string value"
			return nil
		}
		return err
	}
	if c := s.cluster; c != nil {
		err = c.guard(ctx, "read", s.partitioning.of(key), func() error { return get(c.client, c.bucketKey(key)) })
	} else {
		err = s.guard(ctx, "read", func(c *redis.Client) error { return get(c, s.bucketKey(key)) })
	}
	if err != nil || text == "" {
		return rec, false, err
	}
	if rec, err = parseRecord(text); err != nil {
		return bucket.Record{}, false, fmt.Errorf("read bucket %q: %w", key, err)
	}
	if s.cluster != nil {
		rec = s.cluster.inRegion(s.partitioning.of(key), rec)
	}
	return rec, true, nil
}

// parseRecord reads a record as record.lua writes it. It leaves out the fields that only scripts need.
func parseRecord(text string) (rec bucket.Record, err error) {
	parts := strings.Split(text, "|")
	if _, err := fmt.Sscanf(parts[0], "%d %d %s", &rec.Level, &rec.At, &rec.Incarnation); err != nil {
		return rec, fmt.Errorf("%q is not a level, a time and an incarnation: %w", parts[0], err)
	}
	for _, field := range parts[1:] {
		switch name, value, _ := strings.Cut(field, "="); name {
		case "prefetched":
			_, err = fmt.Sscanf(value, "%d %d", &rec.Prefetched, &rec.PrefetchedUntil)
		case "spent":
			_, err = fmt.Sscanf(value, "%d", &rec.Spent)
		case "limit":
			_, err = fmt.Sscanf(value, "%d %d %d", &rec.Limit.Rate.Tokens, &rec.Limit.Rate.Per, &rec.Limit.Burst)
		case "peak":
			p := &rec.Peak
			_, err = fmt.Sscanf(value, "%d %d %d %d %d",
				&p.Limit.Rate.Tokens, &p.Limit.Rate.Per, &p.Limit.Burst, &p.Level, &p.At)
		case "lease":
			var released int
			_, err = fmt.Sscanf(value, "%d %d %d %d %d %d %d",
				&rec.Session, &rec.Epoch, &rec.Lease.Rate.Tokens, &rec.Lease.Rate.Per, &rec.Lease.Burst, &rec.Surrendered, &released)
			rec.Released, rec.Leaving = released == 1, released == 2
		}
		if err != nil {
			return rec, fmt.Errorf("field %q: %w", field, err)
		}
	}
	return rec, nil
}
