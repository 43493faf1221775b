package wallclock

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAJumpCountsOnlyOnceItHasLasted(t *testing.T) {
	const epoch, day = 1_800_000_000, 86_400
	// All values are seconds: the monotonic clock, the error of the wall clock, and the part of it that is followed.
	type reading struct{ at, off, want quota.Micros }
	for name, readings := range map[string][]reading{
		"a step of a minute":        {{1, 60, 60}, {2, 0, 0}},
		"a glitch ahead":            {{1, 40 * day, 0}, {7, 0, 0}, {400, 0, 0}},
		"a glitch back":             {{1, -day, 0}, {7, 0, 0}},
		"a jump that lasts":         {{1, 61, 0}, {300, 61, 0}, {301, 62, 62}, {302, 62, 62}},
		"two glitches":              {{1, day, 0}, {200, 0, 0}, {201, day, 0}, {400, day, 0}},
		"a glitch on top of a jump": {{1, 600, 0}, {301, day, 0}, {302, 600, 0}, {602, 600, 600}},
	} {
		var r reading
		c := New(func() (monotonic, wall quota.Micros) {
			return r.at * quota.Second, (epoch + r.at + r.off) * quota.Second
		})
		for _, r = range readings {
			unix, ignored := c.Now()
			if have := unix/quota.Second - epoch - r.at; have != r.want || ignored/quota.Second != r.off-r.want {
				t.Errorf("%s, at %d s: follows %d s and ignores %v, want %d s", name, r.at, have, ignored.Duration(), r.want)
			}
		}
	}
}
