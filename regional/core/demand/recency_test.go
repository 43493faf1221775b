package demand

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestRecencyEqualsASlice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var r recency
		var want []*entry // the oldest first
		for _, step := range rapid.SliceOf(rapid.IntRange(0, 99)).Draw(t, "steps") {
			e := new(entry)
			if step%3 > 0 && len(want) > 0 {
				i := step % len(want)
				e = want[i]
				want = slices.Delete(want, i, i+1)
				if step%3 == 1 {
					r.remove(e)
					e = nil
				} else {
					r.renew(e)
				}
			} else {
				r.add(e)
			}
			if e != nil {
				want = append(want, e)
			}
			var up, down []*entry
			for e := r.oldest; e != nil; e = e.newer {
				up = append(up, e)
			}
			for e := r.newest; e != nil; e = e.older {
				down = append(down, e)
			}
			if slices.Reverse(down); !slices.Equal(up, want) || !slices.Equal(down, want) {
				t.Fatalf("want %v, have %v from the oldest and %v from the newest", want, up, down)
			}
		}
	})
}
