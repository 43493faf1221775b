package world

import (
	"context"
	"time"

	"github.com/quorate/quorate/coordinator/fairshare"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// newRemoteConfig sets up the remote charges of an agent's process.
func (a *agent) newRemoteConfig() *enforce.RemoteConfig {
	w := a.region.w
	isPaying := false
	pay := a.newAlarm(func() {
		if !isPaying {
			isPaying = true
			a.spawn(nil, a.payCharges, func(bool) { isPaying = false })
		}
	})
	return &enforce.RemoteConfig{
		Process: fairshare.Rank(a.name, ""),
		Now:     a.now,
		TimeLeft: func(ctx context.Context) time.Duration {
			at, _ := ctx.Deadline()
			return (quota.Micros(at.UnixMicro()) - w.loop.Now()).Duration()
		},
		Send: func() {
			if c := w.callerNow(); c != nil {
				a.auditCharges(&c.remote)
			}
			a.stepping.in(0)
		},
		Pay:   func() { pay.in(0) },
		Count: a.countCharge,
	}
}

func (a *agent) payCharges() {
	a.region.w.running.pays = true
	a.enforcer.Remote().Pay(context.Background())
}

// countCharge notes how a remote charge has ended.
func (a *agent) countCharge(id quota.ChargeID, outcome string) {
	w := a.region.w
	w.count("remote charges: " + outcome)
	w.note("%s: remote charge of %v of %s: %s", a.name, id.Cost, id.Key, outcome)
	if c := w.callerNow(); c != nil {
		a.noteOutcome(&c.remote, id, outcome)
	}
}
