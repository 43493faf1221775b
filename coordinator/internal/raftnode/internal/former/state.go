package former

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/quota"
)

// The numbers in this file are those of proto/ledger/v1/ledger.proto in 271c4cd.
const (
	opFound        = 1  // cluster 1, shares 2
	opOpenSession  = 3  // region 1, incarnation 2, replaces 3
	opEndSession   = 4  // region 1, session 2
	opSetRules     = 9  // sources 1, if_version 2
	opAddRegion    = 10 // region 1, weight 2
	opDrainRegion  = 11 // region 1
	opRemoveRegion = 12 // region 1, force 2
	opOffer        = 13 // region 1, version 2
	opAdopted      = 14 // region 1, version 2
	lastOp         = 17

	recordHeader = 1 // format 1, term 3, cluster 6, sessions 8
	recordRegion = 2 // name 1, session 2 (id 1, incarnation 2), confirmed 5, offered 6
	recordConfig = 3 // version 1, rules_version 2, sources 3, shares 4
	recordEnd    = 6
)

var errFormat = errors.New("not written by 271c4cd")

// state is as much of that release's ledger as decides which edits of rules and regions it has accepted.
type state struct {
	cluster        string
	term, sessions uint64
	config, rules  uint64 // the newest versions
	documents      []backup.Document
	weights        map[uint64]map[string]int64 // by version of the configuration
	regions        map[string]*region
}

type region struct {
	session     uint64 // 0 for none
	incarnation string
	// confirmed and offered are the configurations that it may be using. An offer counts also if the pools had no
	// room for it. At worst, a drained region is imported though it was removed.
	confirmed, offered uint64
}

func newState() *state {
	return &state{weights: map[uint64]map[string]int64{0: {}}, regions: map[string]*region{}}
}

// restore reads a snapshot.
func (s *state) restore(data []byte) (err error) {
	for len(data) > 0 && err == nil {
		frame, size := protowire.ConsumeBytes(data)
		if size < 0 {
			break
		}
		data = data[size:]
		switch kind, m := parse(frame, &err).oneOf(); kind {
		case recordHeader:
			if m.numbers[1] != 1 {
				return fmt.Errorf("%w: format %d", errFormat, m.numbers[1])
			}
			s.term, s.cluster, s.sessions = m.numbers[3], m.text(6), m.numbers[8]
		case recordRegion:
			r := &region{confirmed: m.numbers[5], offered: m.numbers[6]}
			for _, session := range m.list(2) {
				r.session, r.incarnation = session.numbers[1], session.text(2)
			}
			s.regions[m.text(1)] = r
		case recordConfig: // the newest is the last
			s.config, s.rules, s.documents = m.numbers[1], m.numbers[2], documents(m.list(3))
			s.weights[s.config] = weights(m.list(4))
		case recordEnd:
			return err
		default: // accounts and marks are not imported
		}
	}
	return errors.Join(errors.New("it is truncated"), err)
}

// apply reads a log entry: format 1, term 2, operations 4.
func (s *state) apply(data []byte) (err error) {
	entry := parse(data, &err)
	switch {
	case err != nil:
		return err
	case entry.numbers[1] != 1:
		return fmt.Errorf("%w: format %d", errFormat, entry.numbers[1])
	case entry.numbers[2] < s.term: // of a deposed leader
		return nil
	}
	s.term = entry.numbers[2]
	for _, op := range entry.list(4) {
		switch kind, m := op.oneOf(); {
		case kind == 0 || kind > lastOp:
			return errors.Join(fmt.Errorf("%w: operation %d", errFormat, kind), err)
		case kind == opFound:
			s.found(m)
		case kind == opSetRules:
			s.setRules(m)
		case kind == opAddRegion:
			s.addRegion(m.text(1), m.numbers[2])
		case s.regions[m.text(1)] != nil:
			s.changeRegion(kind, m)
		}
	}
	return err
}

func (s *state) found(m message) {
	if s.cluster != "" {
		return
	}
	s.cluster = m.text(1)
	s.reconfigure(func(next map[string]int64) {
		for name, weight := range weights(m.list(2)) {
			next[name], s.regions[name] = weight, &region{}
		}
	})
}

// reconfigure adds a version of the configuration.
func (s *state) reconfigure(change func(weights map[string]int64)) {
	next := maps.Clone(s.weights[s.config])
	change(next)
	s.config++
	s.weights[s.config] = next
}

// setRules does not read the documents: the leaders of that release have proposed only valid ones.
func (s *state) setRules(m message) {
	next := documents(m.list(1))
	if version, ok := m.numbers[2]; ok && version != s.rules || slices.Equal(next, s.documents) {
		return
	}
	s.documents = next
	s.rules++
	s.reconfigure(func(map[string]int64) {})
}

func (s *state) addRegion(name string, weight uint64) {
	if old, ok := s.weights[s.config][name]; name == "" || weight > quota.MaxWeight || ok && old == int64(weight) {
		return
	}
	if s.regions[name] == nil {
		s.regions[name] = &region{}
	}
	s.reconfigure(func(next map[string]int64) { next[name] = int64(weight) })
}

// changeRegion applies an operation of a registered region.
func (s *state) changeRegion(kind int, m message) {
	name, number := m.text(1), m.numbers[2]
	r := s.regions[name]
	switch {
	case kind == opOpenSession && (r.session == 0 || m.text(3) == r.incarnation && m.text(2) != r.incarnation):
		s.sessions++
		r.session, r.incarnation = s.sessions, m.text(2)
	case kind == opEndSession && number == r.session:
		r.session = 0
	case kind == opOffer && r.session != 0 && number == s.config:
		r.offered = number
	case kind == opAdopted:
		r.confirmed = number
	case kind == opDrainRegion:
		s.addRegion(name, 0)
	case kind == opRemoveRegion && (number != 0 || s.drained(name)):
		delete(s.regions, name)
		s.reconfigure(func(next map[string]int64) { delete(next, name) })
	}
}

func (s *state) drained(name string) bool {
	r := s.regions[name]
	return r.session == 0 && s.weights[s.config][name]+s.weights[r.confirmed][name]+s.weights[r.offered][name] == 0
}

func documents(sources []message) (all []backup.Document) {
	for _, m := range sources {
		all = append(all, backup.Document{Name: m.text(1), Text: m.text(2)})
	}
	return all
}

func weights(shares []message) map[string]int64 {
	all := map[string]int64{}
	for _, m := range shares {
		all[m.text(1)] = int64(m.numbers[2])
	}
	return all
}
