package world

import "github.com/quorate/quorate/coordinator/quota"

// alarm is a timer of one agent process. It rings once, at the earliest time that it was set for since it last rang.
type alarm struct {
	a    *agent
	life int
	ring func()
	set  bool
	at   quota.Micros // the true time when it rings, if it is set
}

func (a *agent) newAlarm(ring func()) *alarm { return &alarm{a: a, life: a.lives, ring: ring} }

// in sets the alarm for when the agent's monotonic clock has advanced by d.
func (al *alarm) in(d quota.Micros) {
	mono, at := &al.a.mono, al.a.region.w.loop.Now()
	for until := mono.Read(at) + d; d > 0; d = until - mono.Read(at) { // again only for a clock that is slow
		at += d
	}
	al.by(at)
}

// by sets the alarm for a true time.
func (al *alarm) by(at quota.Micros) {
	if al.set && al.at <= at {
		return
	}
	al.set, al.at = true, at
	al.a.region.w.loop.At(at, func() {
		if al.set && al.at == at && al.a.lives == al.life {
			al.set = false
			al.ring()
		}
	})
}
