package world

// A caller who waits for each answer is silent while a request waits for a lease. So no later request makes up for a
// report that is late or misread, as it does in a stream of independent requests.

// call sends the requests that one caller has left, and at least one.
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
