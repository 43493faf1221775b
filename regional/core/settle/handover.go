package settle

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// handed is a deferred attempt as it is handed to the coordinators, so that it survives its agent or a long outage of
// the store. Its JSON is the body of a usage.Deferred. Coordinators store it, so later releases must read it.
type handed struct {
	Marks         []mark             `json:"marks"`
	Domain        string             `json:"domain"`
	Descriptors   []handedDescriptor `json:"descriptors"`
	AnyOrder      bool               `json:"any_order,omitempty"`
	Reserved      quota.Micros       `json:"reserved_us"`
	Accounts      []enforce.Account  `json:"accounts,omitzero"`
	RatesRefunded bool               `json:"rates_refunded,omitempty"`
	AfterReserve  bool               `json:"after_reserve,omitempty"`
	// ChargedBy and Copied, a Unix time, are set only in a copy, whose agent goes on running.
	ChargedBy string       `json:"charged_by,omitempty"`
	Copied    quota.Micros `json:"copied_us,omitempty"`
	// IsOneStep says that the only mark is never written without its amounts. It is false from 0.13.0.
	IsOneStep bool `json:"one_step,omitempty"`
	// IsAnchored and Intent are as in attempt.
	IsAnchored bool   `json:"anchored,omitempty"`
	Intent     string `json:"intent,omitempty"`
}

type handedDescriptor struct {
	// Entries has the key and the value of each.
	Entries  [][2]string    `json:"entries"`
	Sources  []rules.Source `json:"sources,omitempty"`
	Hits     uint64         `json:"hits"`
	Refund   bool           `json:"refund,omitempty"`
	Override string         `json:"override,omitempty"`
	Estimate uint64         `json:"estimate,omitempty"`
	// Digests is as in enforce.Descriptor. It exists from cluster version 11.
	Digests []string `json:"digests,omitempty"`
}

// Leave empties the queue of an agent that stops, and returns its attempts for allowance.Reporter.Defer.
func (s *Settler) Leave() (all []usage.Deferred) {
	for s.Waiting() > 0 {
		a := s.first()
		all = s.appendHanded(all, a)
		s.giveUp(a)
	}
	return all
}

// handOverBytes bounds one handover, which stays in the agent's memory until the coordinators have it.
const handOverBytes = maxDeferredBytes / 8

// handOver gives the coordinators the attempts that have waited for MaxDeferral, and more if the queue is half full.
// It adds copies of those that stay.
func (s *Settler) handOver() {
	if s.cfg.HandOver == nil || !s.cfg.MayHandOver() {
		return
	}
	var all []usage.Deferred
	for _, a := range s.takeOverdue() {
		all = s.appendHanded(all, a)
	}
	s.cfg.HandOver(append(all, s.copyWaiting()...))
}

// takeOverdue takes the attempts for one handover out of the queue. One with an unanswered take stays, because only
// this agent can resolve that.
func (s *Settler) takeOverdue() (taken []*attempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.cfg.Now()
	before := s.bytes
	s.queue = slices.DeleteFunc(s.queue, func(a *attempt) bool {
		needsSpace := before > maxDeferredBytes/2 && a.arrivedHere() // an adopted one would only be offered again
		isOverdue := needsSpace || now-a.began >= MaxDeferral
		if !isOverdue || a.unanswered != nil || before-s.bytes >= handOverBytes {
			return false
		}
		s.release(a)
		taken = append(taken, a)
		return true
	})
	return taken
}

// appendHanded appends an attempt that leaves the queue, unless the coordinators have it already.
func (s *Settler) appendHanded(all []usage.Deferred, a *attempt) []usage.Deferred {
	if a.adopted != 0 {
		return all
	}
	req := s.cfg.Conceal(a.req)
	return append(all, newHanded(a, &req).encode())
}

// newHanded returns an attempt that has arrived at this agent, with its concealed request.
func newHanded(a *attempt, req *enforce.Request) *handed {
	h := &handed{
		Marks: []mark{a.mark}, IsOneStep: true, IsAnchored: a.isAnchored, Intent: a.intent,
		Domain: req.Domain, AnyOrder: req.AnyOrder, Reserved: req.Reserved, Accounts: req.Accounts,
	}
	h.RatesRefunded = req.RatesRefunded
	h.AfterReserve = req.AfterReserve
	for _, d := range req.Descriptors {
		out := handedDescriptor{Sources: d.Sources, Hits: *d.Hits, Refund: d.Refund, Digests: d.Digests}
		out.Estimate = d.Estimate
		for _, e := range d.Entries {
			out.Entries = append(out.Entries, [2]string{e.Key, e.Value})
		}
		if !d.Override.IsZero() {
			out.Override = d.Override.String()
		}
		h.Descriptors = append(h.Descriptors, out)
	}
	return h
}

func (h *handed) encode() usage.Deferred {
	body, _ := json.Marshal(h) // it has only text and numbers
	sum := sha256.Sum256(body)
	return usage.Deferred{ID: binary.BigEndian.Uint64(sum[:]) | 1, Body: body}
}

// Adopt queues the handed-over settlements that the coordinators offer, as many as fit. The error is about those that
// cannot be decoded. They stay with the coordinators, for an agent that can.
//
// An agent without rules adopts nothing, and gets the offer again later. It would reject the settlement, and report it
// as finished.
func (s *Settler) Adopt(all []usage.Deferred) error {
	if s.cfg.MayAdopt != nil && !s.cfg.MayAdopt() {
		return nil
	}
	var errs []error
	for _, d := range all {
		h, req, err := readHanded(d.Body)
		if err != nil {
			errs = append(errs, fmt.Errorf("read the settlement %x: %w", d.ID, err))
			continue
		}
		if h.isFreshCopy(s.cfg.Wall()) {
			continue // it is offered again
		}
		a := s.newAdoption(h, req)
		a.adopted = d.ID
		s.enqueue(a) // if not, it is offered again
	}
	return errors.Join(errs...)
}

func readHanded(body []byte) (*handed, enforce.Request, error) {
	var h handed
	err := json.Unmarshal(body, &h)
	req := enforce.Request{
		Domain: h.Domain, AnyOrder: h.AnyOrder, Settle: true, Reserved: h.Reserved, Accounts: h.Accounts,
		RatesRefunded: h.RatesRefunded, ChargedBy: h.ChargedBy, AfterReserve: h.AfterReserve,
	}
	if err != nil {
		return nil, req, err
	}
	isDamaged := func(m mark) bool { return len(m.Name) != nameLength || len(m.Value) != contentsLength+randomLength }
	if len(h.Marks) == 0 || slices.ContainsFunc(h.Marks, isDamaged) {
		return nil, req, errors.New("its marks are missing or truncated")
	}
	for _, d := range h.Descriptors {
		out := enforce.Descriptor{Sources: d.Sources, Hits: new(d.Hits), Refund: d.Refund, Digests: d.Digests}
		out.Estimate = d.Estimate
		for _, e := range d.Entries {
			out.Entries = append(out.Entries, rules.Entry{Key: e[0], Value: e[1]})
		}
		if d.Override != "" {
			if out.Override, err = rules.ParseOverride(d.Override); err != nil {
				return nil, req, err
			}
		}
		req.Descriptors = append(req.Descriptors, out)
	}
	return &h, req, nil
}
