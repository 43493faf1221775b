package coordinator

import (
	"log/slog"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// fullMeterLog warns once when an account is nearly full, and once more when it is full.
type fullMeterLog struct {
	// wasFull has the accounts that were nearly full at the last update.
	wasFull map[quota.Key]bool
}

func (f *fullMeterLog) update(n *Node) {
	var accounts []budget.Usage
	n.fsm.View(func(l *ledger.Ledger) {
		if b := l.Books(); b != nil {
			accounts = b.NearlyFull()
		}
	})
	isFull := make(map[quota.Key]bool, len(accounts))
	for _, u := range accounts {
		wasFull, logged := f.wasFull[u.Key]
		isFull[u.Key] = wasFull || u.Period().Full()
		if !logged || isFull[u.Key] != wasFull {
			n.log.Warn("a meter is full or nearly full", slog.String("account", billing.Fullness(u.Key, u.Period())),
				slog.String("hint", billing.FullAdvice))
		}
	}
	f.wasFull = isFull
}
