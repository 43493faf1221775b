package world

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

// In a long world, the workers begin shortly before the healing.
var _ = activity(draw.WaitingCallers, func(w *World) {
	w.loop.At(max(w.loop.Now(), w.faultsEnd()-draw.FaultsFor), w.startWorkers)
})

// longPause is the think time of a slow worker.
const longPause = 300 * millisecond

// startWorkers starts four workers per region: two cheap ones and one with a short timeout at the first agent, and an
// expensive one at the last.
func (w *World) startWorkers() {
	at := slices.IndexFunc(w.keys, func(k *key) bool { return k.Entries[0].Value == draw.Partner })
	if at < 0 {
		return // a scenario that has the feature without the key
	}
	k := w.keys[at]
	burst := k.limit.Burst
	for _, l := range k.more {
		burst = min(burst, l.Burst)
	}
	crew := workerGroup{w: w, key: k, cheap: uint32(max(1, burst.Floor()/40))}
	for range w.regions {
		crew.costly = append(crew.costly, uint32(max(1, burst.Floor()/draw.OneOf[int64](w.rand, 2, 5, 10))))
	}
	for _, r := range w.regions {
		cheap := worker{agent: r.agents[0], key: k, hall: newWaitingRoom(r), cost: crew.cheap}
		cheap.pause = draw.OneOf(w.rand, millisecond, longPause)
		if k.first.Settle {
			cheap.pause = longPause // such a limit denies no cost, so nothing else slows the worker
		}
		cheap.excuse = crew.excuseFor(r, cheap.cost)
		hasty := cheap
		hasty.maxWait = draw.OneOf(w.rand, 100*millisecond, 2*quota.Second)
		hasty.pause = 200 * millisecond
		large := cheap
		large.agent = r.agents[len(r.agents)-1]
		large.cost = crew.costly[r.number]
		large.excuse = crew.excuseFor(r, large.cost)
		for _, one := range []worker{cheap, cheap, hasty, large} {
			w.loop.At(w.measureFrom(), func() { one.patience = crew.patienceIn(r) })
			one.begin()
			w.atEnd(one.finish)
		}
	}
}
