package budget

import "github.com/quorate/quorate/coordinator/quota"

// A Redis whose clock is ahead expires hints early, and a local-first budget takes a missing hint for no usage. Redis
// usually has the time source of its agents, so a region gets all hints again when their clock is set back.

// resendAllEvery bounds the cost of agents whose clocks differ, which look like a clock that steps all the time.
const resendAllEvery = 10 * 60 * quota.Second

// resendAfterClockSteps schedules all hints for the reachable regions whose clocks were set back.
func (p *Planner) resendAfterClockSteps(now quota.Micros) {
	for name := range p.clock.setBack {
		pr := p.regions[name]
		if pr == nil || pr.silent(now) || now < pr.nextResendAll {
			continue
		}
		delete(p.clock.setBack, name)
		pr.nextResendAll = now + resendAllEvery
		for shard := range pr.lines {
			p.resendSince(&pr.lines[shard], shard, 0)
		}
	}
}
