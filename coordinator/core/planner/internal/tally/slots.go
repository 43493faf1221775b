package tally

import "github.com/quorate/quorate/coordinator/quota"

// slotLog has slots of a sliding window that are in use. With a window of 0, it logs nothing.
type slotLog struct {
	window quota.Micros
	// parts bounds the memory of the log. In return, a slot may become free late by this fraction of the window.
	parts quota.Micros
	uses  []slotUse // in the order of time
}

// slotUse is a number of slots that become free together.
type slotUse struct {
	freeAt quota.Micros
	tokens quota.Tokens
}

func (s *slotLog) add(now quota.Micros, tokens quota.Tokens) {
	if s.window == 0 || tokens <= 0 {
		return
	}
	s.expire(now)
	if n := len(s.uses); n == 0 || s.uses[n-1].freeAt < now+s.window {
		s.uses = append(s.uses, slotUse{freeAt: now + s.window + s.window/s.parts})
	}
	last := &s.uses[len(s.uses)-1]
	last.tokens = min(last.tokens+tokens, quota.MaxTokens)
}

func (s *slotLog) inUse(now quota.Micros) (sum quota.Tokens) {
	s.expire(now)
	for _, use := range s.uses {
		sum = min(sum+use.tokens, quota.MaxTokens)
	}
	return sum
}

func (s *slotLog) expire(now quota.Micros) {
	for len(s.uses) > 0 && s.uses[0].freeAt <= now {
		s.uses = s.uses[1:]
	}
}
