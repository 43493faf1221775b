package world

// A closed-loop caller sends nothing while a request waits for a lease. Unlike with independent arrivals, no later
// request can mask a late or misread report.

// call sends a caller's remaining requests in sequence. It always sends at least one.
func (w *World) call(l *Load, k int, hits uint32, left int, goOn func() bool) {
	w.requestAnd(w.region(l.Region), k, hits, l.Afterwards, func() {
		if left <= 1 {
			return
		}
		w.loop.After(l.Pause, func() {
			if goOn() {
				w.call(l, k, hits, left-1, goOn)
			}
		})
	})
}
