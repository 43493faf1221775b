package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// The planner may have proposed to close an idle account just before a region got a per-key allowance for it.
func TestAnAccountWithAnExceptionStaysOpen(t *testing.T) {
	w := newWorld(t, 1, limit(100, "day", "algorithm: token_bucket"), "eu", "us")
	w.pass(quota.Second)
	large := w.check(60, user("ann"))
	w.site("eu").take(large)
	w.pass(quota.Second / 2)
	if !w.books.hasPerKey(large.Key) {
		t.Fatal("a request beyond the share has brought no per-key allowance")
	}
	w.post(Command{Close: []quota.Key{large.Key}})
	if w.books.account(large.Key) == nil {
		t.Error("the account is closed")
	}
}
