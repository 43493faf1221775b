package redisbucket

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// share is the configuration of a rate limit's bucket, as scripts receive it: the region's standing share and
// algorithm, the failure policy (mode), how far the level may go below zero (debt), and whether costs are post-paid
// (settle). Scripts do not read the rules, so each call carries it. All buckets of a rule have the same, so a call of
// take.lua sends it once.
type share struct {
	standing bucket.Standing
	mode     bucket.Mode
	debt     quota.Tokens
	settle   bool
}

// append encodes the share as the space-separated fields that share.lua parses. later is added to its times, to convert
// them to the clock of another Redis Cluster node.
func (sh *share) append(w word, later quota.Micros) word {
	st := &sh.standing
	switch {
	case st.Sliding:
		w = append(w, "sliding"...)
	case st.Lasts > 0 && st.Whole:
		w = append(w, "whole"...)
	case st.Lasts > 0:
		w = append(w, "fixed"...)
	case st.Whole:
		w = append(w, "wholebucket"...)
	default:
		w = append(w, "bucket"...)
	}
	if sh.settle {
		w = append(w, " settle"...)
	} else {
		w = append(w, " admit"...)
	}
	w = append(append(w.number(int64(sh.debt)), ' '), modeWord(sh.mode)...)
	last := int64(cmp.Or(st.Lasts, st.Linger))
	if st.Sliding {
		last = int64(st.Configured)
	}
	for _, n := range [...]int64{
		int64(st.Rate.Tokens), int64(st.Rate.Per), int64(st.Burst), int64(st.Base),
		int64(st.Since + later), int64(st.Began() + later), int64(st.Start + later),
		int64(st.Earlier.Tokens), int64(st.Earlier.Per), last,
	} {
		w = w.number(n)
	}
	return w
}

func modeWord(mode bucket.Mode) string {
	switch mode {
	case bucket.ModeHold:
		return "hold"
	case bucket.ModeDeny:
		return "deny"
	case bucket.ModeAllow:
		return "allow"
	case bucket.ModeShareOnly:
		return "shareonly"
	case bucket.ModeStanding:
	}
	return "standing"
}

// appendShare appends a standing share to the arguments of a script other than take.
func appendShare(argv []any, st bucket.Standing) []any {
	sh := share{standing: st, mode: bucket.ModeStanding}
	return append(argv, string(sh.append(nil, 0)))
}

// appendCharge appends the arguments of charge.lua for one bucket.
func appendCharge(argv []any, c bucket.Charge) []any {
	argv = append(argv, int64(c.Tokens), int64(c.Age), int64(c.Ceiling.Level), int64(c.Ceiling.At))
	return appendShare(argv, c.Standing)
}
