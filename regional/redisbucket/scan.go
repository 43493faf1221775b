package redisbucket

import (
	"context"
	"strings"

	"github.com/redis/go-redis/v9"
)

// scanPage is about how many keys are handled in one pipeline, which decisions may have to wait for.
const scanPage = 100

// scan calls page with the names that match a pattern after the store's prefix. In a Redis Cluster it does so
// concurrently for all primaries, and can miss keys whose slot is migrating.
func (s *Store) scan(ctx context.Context, pattern string, page func(names []string) error) error {
	prefix := s.prefixPattern()
	return s.eachPrimary(ctx, func(ctx context.Context, c *redis.Client) error {
		var cursor uint64
		for {
			names, next, err := c.Scan(ctx, cursor, prefix+pattern, scanPage).Result()
			if err != nil {
				return err
			}
			if err := page(names); err != nil || next == 0 {
				return err
			}
			cursor = next
		}
	})
}

// prefixPattern returns the pattern that matches only the store's prefix.
func (s *Store) prefixPattern() string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace(s.cfg.Prefix)
}

// refusesScan reports whether an error says that the user may not scan, or that the server cannot.
func refusesScan(err error) bool {
	return redis.HasErrorPrefix(err, "NOPERM") || redis.HasErrorPrefix(err, "unknown command")
}
