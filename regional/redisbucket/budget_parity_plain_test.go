package redisbucket

import (
	"slices"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The steps of TestLinesEqualReference that reach the charge log.

// perhapsPlain mostly allows an ask to be logged, if a reporter would.
func (w *lineTwins) perhapsPlain(a usage.Check) usage.Check {
	spends := 0 < a.Cost && a.Cost <= a.Need
	if spends && a.Made != 0 && !a.Purpose.IsFollowUp() && a.Until == 0 && a.WriteID.IsZero() {
		a.MayLog = pick(w, "may log", true, true, true, false)
		a.Expires = pick(w, "window", 32*day, 32*day, 10*minute, 0)
		a.Fallback.WindowEnd = twinsBegin + pick(w, "window end", 10*minute, day)
	}
	return a
}

// loggedAs allows the reference to log only what Redis has logged, because a store may decline to.
func (w *lineTwins) loggedAs(verdicts []usage.Verdict, asks []usage.Check) []usage.Check {
	asks = slices.Clone(asks)
	for i := range asks {
		asks[i].MayLog = asks[i].MayLog && verdicts[i].Logged
		if verdicts[i].Logged {
			w.logged[asks[i].LocalFirst]++
		}
	}
	return asks
}

// plainChecks plays a few rounds in which customers are far from their limit, so that hints are skipped.
func (w *lineTwins) plainChecks() {
	for range rapid.IntRange(1, 3).Draw(w.t, "rounds") {
		var answers []usage.Answer
		for _, b := range w.seal(twinLines, twinLines) {
			answers = append(answers, w.predictableAnswer(b))
		}
		if rapid.Bool().Draw(w.t, "checks meanwhile") {
			w.together(w.plainCheck)
		}
		w.apply(answers)
		if pick(w, "checks afterwards", true, true, false) {
			w.together(w.plainCheck)
		}
	}
}

func (w *lineTwins) plainCheck() (asks []usage.Check) {
	for _, k := range pick(w, "keys", twinKeys[:1], twinKeys[:2], twinKeys[2:3], twinKeys[3:]) {
		cost := pick[quota.Tokens](w, "cost", 1, 2, 3, 1, 2, quota.MaxTokens/4)
		a := usage.Check{
			Key: k, Class: pick(w, "class", "free", "paid"), Cost: cost, Need: cost, Chosen: w.amount("chosen"),
			Limit: pick[quota.Tokens](w, "limit", 2000, quota.MaxTokens), Made: w.requestTime(),
			LocalFirst: rapid.Bool().Draw(w.t, "local first"),
		}
		a.Plan = w.plan(&a)
		asks = append(asks, w.perhapsPlain(a))
	}
	return asks
}

// predictableAnswer books a batch, with hints that are close to what the line knows.
func (w *lineTwins) predictableAnswer(b usage.Batch) usage.Answer {
	a := usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID}
	a.Mark.Classes = []uint32{usage.ClassID("free"), usage.ClassID("paid")}
	for _, k := range twinKeys {
		if usage.ShardOf(k) != b.Shard {
			continue
		}
		known, _ := w.ref.Judge(w.now, []usage.Check{{Key: k}})
		used := max(0, bounded(known[0].Used+pick[quota.Tokens](w, "elsewhere", 0, 1, 2, 30, -1)))
		lasts := max(0, known[0].Lasts-pick(w, "later", 0, quota.Second, 0, minute))
		a.Hints = append(a.Hints, usage.Hint{Key: k, Used: used, Lasts: lasts, Next: lasts, Terms: known[0].Terms})
	}
	return a
}

// forgetDetours waits until the store is idle, and lets it try the plain script again, whatever the time of day.
func (w *lineTwins) forgetDetours() {
	s := w.real.s
	s.flushes.Wait()
	for shard := range twinLines.Each() {
		s.queueOf(s.partitioning.ofLine(shard)).flusher.detours = detours{}
	}
}
