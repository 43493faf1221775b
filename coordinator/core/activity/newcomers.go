package activity

import "github.com/quorate/quorate/coordinator/quota"

// A key that a Log does not keep gets a place if its report is above one of the bars. In an attack from many addresses,
// more keys pass the bars between two Ticks than there is room for. Then these newcomers compete with each other, and
// the bars rise, so that a heavy hitter is found wherever it stands in its message.

// estimate returns the scores that a key probably has, from one report.
func estimate(u *quota.Usage, window quota.Micros) (scores [3]float64) {
	seconds := 1.1 * max(window.Duration().Seconds(), 1)
	if u.Burst > 0 {
		scores[Used] = min(1, tokens(u.Burst-u.Level)/tokens(u.Burst)) // rounded as in score, or ties would pass the bar
	}
	scores[Denied] = tokens(u.Denied) / seconds
	scores[Asked] = tokens(u.Admitted+u.Denied) / seconds
	return scores
}

// admits reports whether a key with these scores gets a place. It makes room if it can.
func (l *Log) admits(now quota.Micros, scores [3]float64) bool {
	if scores[Used] <= l.bars[Used] && scores[Denied] <= l.bars[Denied] && scores[Asked] <= l.bars[Asked] {
		return false
	}
	if len(l.keys) >= maxKeys && len(l.newcomers) > len(l.bars)*keptKeys {
		l.newcomers = l.keepFirst(now, l.newcomers)
	}
	return len(l.keys) < maxKeys
}
