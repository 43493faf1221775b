package redisbucket

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The agent reads a hint for the verdict, and the script for a late cost. Both must skip the same ones.
func TestAnUnreadableHintCountsAsMissing(t *testing.T) {
	t.Parallel()
	const key, forEver = "a#day", " 9000000000000000 9000000000000000 1"
	s := openAt(t, shared.URL(), nil)
	lines, line := s.Budgets(), s.budgets.line(usage.ShardOf(key))
	giveTables(t, lines, 10)
	era := do(t, s, "HGET", line.head, "era").(string)
	for _, tc := range []struct {
		reason, text string
		booked       quota.Tokens
	}{
		{"a plain one is read", era + " 7" + forEver, 7},
		{"one with terms is read", era + " 7" + forEver + " 0 0 0 0 20260131", 7},
		{"one with a period is read", era + " 7" + forEver + " 0 0 0 0 20260131 1 2", 7},
		{"one with holds is read", era + " 7" + forEver + "h5", 7},
		{"one with a period and holds is read", era + " 7" + forEver + " 0 0 0 0 20260131 1 2h5", 7},
		{"only its held amount is corrupt", era + " 7" + forEver + "hx", 7},
		{"its era only begins like the line's", era + "1 7" + forEver, 0},
		{"it has only an era", era + " ", 0},
		{"it is cut short", era + " 7 9000000000000000", 0},
		{"it has a word", era + " x" + forEver, 0},
		{"it has a sign", era + " +7" + forEver, 0},
		{"its terms are cut short", era + " 7" + forEver + " 1 5", 0},
		{"its period has no end", era + " 7" + forEver + " 0 0 0 0 20260131 1", 0},
		{"own is no flag", era + " 7" + forEver + " 2 0 0 0 0", 0},
		{"it is too long", era + " 7" + forEver + " 0 0 0 0 0 1 2 3", 0},
	} {
		do(t, s, "SET", line.hint(key), tc.text)
		v := mustTake(t, lines, usage.Check{Key: key, Class: "c", Cost: 9, MaxUsed: 9})[0]
		if v.Uncharged != tc.booked || v.Used != 9 {
			t.Errorf("%s: have %+v, want %d uncharged and 9 used", tc.reason, v, tc.booked)
		}
		book(t, lines)
	}
}

func TestOnlyAHintWithHoldsLocksOlderAgentsOut(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	state(t, s)
	for i, held := range []quota.Tokens{0, 5} {
		hint := usage.Hint{Key: "a#day", Used: 7, Lasts: day, Next: day, Held: held}
		answerWithHint(t, s.budgets, uint64(i+1), hint, func() {})
		if isLocked := do(t, s, "HGET", s.names().state, "layout") == "5"; isLocked != (held > 0) {
			t.Errorf("with %d held, the layout is 5: %t", held, isLocked)
		}
		if v := mustTake(t, s.Budgets(), usage.Check{Key: hint.Key})[0]; v.Used != 7 || v.Held != held {
			t.Errorf("have %+v, want 7 used and %d held", v, held)
		}
	}
}
