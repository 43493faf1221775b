package world

import "github.com/quorate/quorate/coordinator/quota"

// alarm is a one-shot timer of an agent process. If it is set several times, it fires at the earliest of them.
type alarm struct {
	a    *agent
	life int
	ring func()
	set  bool
	at   quota.Micros // the true time at which it fires, if set
}

func (a *agent) newAlarm(ring func()) *alarm { return &alarm{a: a, life: a.lives, ring: ring} }

// in sets the alarm for when the agent's monotonic clock has advanced by d.
func (al *alarm) in(d quota.Micros) {
	mono := &al.a.mono
	at := al.a.region.w.loop.Now()
	for until := mono.Read(at) + d; d > 0; d = until - mono.Read(at) { // repeats only for a slow clock
		at += d
	}
	al.by(at)
}

// by sets the alarm for a true time.
func (al *alarm) by(at quota.Micros) {
	if al.set && al.at <= at {
		return
	}
	al.set = true
	al.at = at
	al.a.region.w.loop.At(at, func() {
		if al.set && al.at == at && al.a.lives == al.life {
			al.set = false
			al.ring()
		}
	})
}
