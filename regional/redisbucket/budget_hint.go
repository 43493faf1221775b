package redisbucket

import (
	"math"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// storedHint is a hint as Redis stores it: a key's booked usage in all regions. The take script returns the raw text,
// and the agent parses it to complete the verdict, because parsing in Lua would cost Redis too much CPU.
//
// at is when the hint was stored, on Redis's clock. Counted from then, the usage first falls after next, and is 0 after
// lasts. If next is 0, it falls linearly.
type storedHint struct {
	used, held      quota.Tokens
	lasts, next, at quota.Micros
	terms           usage.Terms
}

// How many numbers a stored hint has: without terms, with them, and with a billing period too.
const plainHint, hintWithTerms, hintWithPeriod = 5, 10, 12

// heldMark precedes usage.Hint.Held at the end of a stored hint, unless that is 0. It needs layout 5.
const heldMark = "h"

// parseHint reads "era used lasts next at", and the terms and the held amount that may follow. ok is false for any
// other text. The scripts do not read the held amount, so a corrupt one counts as 0.
func parseHint(text string) (h storedHint, ok bool) {
	text, heldText, hasHeld := strings.Cut(text, heldMark)
	_, text, found := strings.Cut(text, " ") // the script has compared the era
	if !found {
		return h, false
	}
	var n [hintWithPeriod]int64
	count := 1
	for word := range strings.SplitSeq(text, " ") {
		number, err := strconv.ParseUint(word, 10, 63)
		if err != nil || count == len(n) {
			return h, false
		}
		n[count] = exact(int64(number))
		count++
	}
	h = storedHint{
		used: quota.Tokens(n[1]), lasts: quota.Micros(n[2]), next: quota.Micros(n[3]), at: quota.Micros(n[4]),
		terms: usage.Terms{
			Own: n[5] == 1, Limit: quota.Tokens(n[6]), Burst: quota.Tokens(n[7]), Balance: quota.Tokens(n[8]),
			Anchor: rules.Date(n[9]), Period: rules.Window{Start: quota.Micros(n[10]), End: quota.Micros(n[11])},
		},
	}
	if hasHeld {
		held, _ := strconv.ParseUint(heldText, 10, 63)
		h.held = quota.Tokens(exact(int64(held)))
	}
	whole := count == plainHint || count == hintWithTerms || count == hintWithPeriod
	return h, whole && n[5] <= 1
}

// addTo adds the hint's booked usage and terms to a verdict that so far has only the region's unbooked usage, as
// allowance.Lines does. A usage of 100 that falls linearly over 10 hours adds 60 after 4 hours.
func (h *storedHint) addTo(v *usage.Verdict, limit quota.Tokens, now quota.Micros) {
	age := max(0, now-h.at)
	if h.terms != (usage.Terms{}) {
		v.Terms = h.terms
		v.Age = age
	}
	if age >= h.lasts {
		return
	}
	v.Age = age
	v.Lasts = h.lasts - age
	v.Held = bounded(v.Held + h.held)
	booked := h.used
	if h.next == 0 { // it falls evenly
		booked = quota.Tokens(math.Ceil(float64(h.used) * float64(v.Lasts) / float64(h.lasts)))
	} else {
		v.Next = h.next - age
	}
	v.Used = bounded(v.Used + booked)
	v.AbovePlan = h.terms.AbovePlan(limit, booked)
	if !v.LocalFirst { // otherwise it is part of the script's refund offset
		v.Used -= v.AbovePlan
	}
}

// hintMarkText encodes a sync marker as "at class class ". Every number is followed by a space, so that Lua can find a
// class with a substring search.
func hintMarkText(m usage.Mark) string {
	w := word{}.number(exact(m.At))
	for _, id := range m.Classes {
		w = w.number(int64(id))
	}
	return string(w[1:]) + " "
}

// parseHintMark reads the result of hintMarkText. Any other text is no mark.
func parseHintMark(text string) usage.Mark {
	first, classes, _ := strings.Cut(text, " ")
	at, err := strconv.ParseUint(first, 10, 53)
	if err != nil {
		return usage.Mark{}
	}
	m := usage.Mark{At: quota.Micros(at)}
	for class := range strings.FieldsSeq(classes) {
		id, err := strconv.ParseUint(class, 10, 32)
		if err != nil {
			return usage.Mark{}
		}
		m.Classes = append(m.Classes, uint32(id))
	}
	return m
}

// bounded clamps a sum to ±quota.MaxTokens.
func bounded(sum quota.Tokens) quota.Tokens { return quota.Tokens(signed(sum)) }
