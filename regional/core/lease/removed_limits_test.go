package lease

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARemovedLimitLeavesTheRecordsOnceItsShareHasRefilled(t *testing.T) {
	for reason, requests := range map[string]int64{"its share grows": 10, "its share shrinks": 1000} {
		r := newRegion(t, true)
		r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
		r.adopt(single(2, requests), r.cur)
		if removed := r.cur.RemovedKeys(r.store.Config()); len(removed) > 0 {
			t.Fatalf("%s: a limit in effect counts as removed: %v", reason, removed)
		}
		after := config(3, doc(100, 100, 0.2, 1))
		after.Limits = []quota.KeyLimit{{Key: "api|user=bob", Requests: 5, Per: quota.Second}}
		after.Limits = append(after.Limits, quota.KeyLimit{Key: "api|without=rule", Requests: 5, Per: quota.Second})
		r.adopt(after, r.cur)
		removed := r.cur.RemovedKeys(r.store.Config())
		if due := removed.Due(r.now + quota.Second); len(removed) != 1 || len(due) > 0 {
			t.Fatalf("%s: have %v, and %v is due while it refills", reason, removed, due)
		}

		r.now += 2 * quota.Second
		want := r.cur.StandingOf(key, r.now)
		cur, prev := r.store.Config()
		cur, errCur := removed.Due(r.now).DeleteFrom(cur)
		prev, errPrev := removed.Due(r.now).DeleteFrom(prev)
		if err := errors.Join(errCur, errPrev); err != nil {
			t.Fatal(err)
		}
		r.store.Rewrite("i1", cur, prev)
		r.read()
		if have := r.cur.StandingOf(key, r.now); have != want {
			t.Errorf("%s: have the standing share %+v, want %+v", reason, have, want)
		}
		for _, when := range []string{"at once", "after the next edit"} {
			cur, prev = r.store.Config()
			stored := slices.Concat(cur.Blob, prev.Blob)
			if bytes.Contains(stored, []byte("alice")) || !bytes.Contains(cur.Blob, []byte("bob")) {
				t.Errorf("%s, %s: have %s", reason, when, stored)
			}
			after.Version++
			r.adopt(after, r.cur)
		}
	}
}
