package model

// key is a state packed into two words: one region in each, and the rest in their free bits. An
// exploration is limited by memory, so a state must be small and comparable.
type key [2]uint64

const sideBits = 55

// packer writes and reads fields of a few bits, in the same order.
type packer struct {
	word uint64
	at   uint
}

func (p *packer) put(v int8, width uint) {
	p.word |= uint64(v) & (1<<width - 1) << p.at
	p.at += width
}

func (p *packer) get(width uint) int8 {
	v := int8(p.word >> p.at & (1<<width - 1))
	p.at += width
	return v
}

func (p *packer) putBool(b bool) {
	if b {
		p.word |= 1 << p.at
	}
	p.at++
}

func (p *packer) getBool() bool { return p.get(1) == 1 }

func (p *packer) putCapacity(c Capacity) {
	p.put(c.Rate, 2)
	p.put(c.Burst, 2)
}

func (p *packer) getCapacity() Capacity { return Capacity{p.get(2), p.get(2)} }

func (r *side) pack() uint64 {
	var p packer
	p.putBool(r.open)
	p.putBool(r.gone)
	p.putCapacity(r.lease)
	p.putBool(r.flying)
	p.putCapacity(r.flight.lease)
	p.put(r.flight.credit, 2)
	p.putBool(r.silent)
	p.put(r.silence, 3)
	p.put(r.timer, 3)
	p.put(r.heard, 3)
	p.putBool(r.answered)
	p.put(r.returned, 2)
	p.putBool(r.stray)
	p.putBool(r.late.sent)
	p.put(r.late.trust, 3)
	p.put(r.late.age, 1)
	p.put(int8(r.bond), 2)
	p.putBool(r.deposed)
	p.put(r.deadline, 2)
	p.put(r.trust, 3)
	p.put(r.wake, 3)
	p.put(r.stored, 3)
	p.putCapacity(r.held)
	p.put(r.epoch, 1)
	p.put(r.tokens, 2)
	p.put(r.spare, 2)
	return p.word
}

func unpackSide(word uint64) (r side) {
	p := packer{word: word}
	r.open = p.getBool()
	r.gone = p.getBool()
	r.lease = p.getCapacity()
	r.flying = p.getBool()
	r.flight.lease = p.getCapacity()
	r.flight.credit = p.get(2)
	r.silent = p.getBool()
	r.silence = p.get(3)
	r.timer = p.get(3)
	r.heard = p.get(3)
	r.answered = p.getBool()
	r.returned = p.get(2)
	r.stray = p.getBool()
	r.late.sent = p.getBool()
	r.late.trust = p.get(3)
	r.late.age = p.get(1)
	r.bond = bond(p.get(2))
	r.deposed = p.getBool()
	r.deadline = p.get(2)
	r.trust = p.get(3)
	r.wake = p.get(3)
	r.stored = p.get(3)
	r.held = p.getCapacity()
	r.epoch = p.get(1)
	r.tokens = p.get(2)
	r.spare = p.get(2)
	return r
}

// pack returns the key of a state. If the regions can be exchanged, it sorts them: states that
// differ only in their names have the same key.
func (c *Config) pack(s *state) key {
	a, b := s.side[0].pack(), s.side[1].pack()
	if c.alike() && a > b {
		a, b = b, a
	}
	var rest packer
	rest.putBool(s.filled)
	rest.put(s.audit, 2)
	rest.put(s.level, 2)
	rest.put(s.sure, 3)
	return key{a | rest.word<<sideBits, b | uint64(s.due)<<sideBits}
}

func (k key) unpack() (s state) {
	s.side[0], s.side[1] = unpackSide(k[0]&(1<<sideBits-1)), unpackSide(k[1]&(1<<sideBits-1))
	rest := packer{word: k[0] >> sideBits}
	s.filled = rest.getBool()
	s.audit, s.level, s.sure = rest.get(2), rest.get(2), rest.get(3)
	s.due = int8(k[1] >> sideBits)
	return s
}
