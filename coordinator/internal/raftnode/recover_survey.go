package raftnode

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/text/shell"
)

// presence is what a recovery finds at the address of another voter.
type presence int

const (
	absent  presence = iota // nothing listens there, or another member does
	running                 // the voter answers
	hung                    // connections are accepted, but nothing answers
	obscure                 // something answers, but does not say who it is
)

// finding is the presence of one voter. err says why it is hung or obscure.
type finding struct {
	node     string
	presence presence
	err      error
}

// nobodyElse fails if so many voters run that they are a majority together with self, or if a voter may run that cannot
// be asked. Only the nodes in lost may hang, and none of them may answer.
func (s *stream) nobodyElse(servers []raft.Server, self raft.ServerID, lost []string) error {
	if err := checkLost(servers, self, lost); err != nil {
		return err
	}
	others := s.survey(servers, self)
	nodes := map[presence][]string{}
	for _, f := range others {
		if f.presence == obscure {
			return fmt.Errorf("%w: %s may be running, but cannot be queried. Pass all of this node's settings, "+
				"including TLS: %w",
				ErrRecover, f.node, f.err)
		}
		nodes[f.presence] = append(nodes[f.presence], f.node)
	}
	voters := 1 + len(others)
	if 1+len(nodes[running]) > voters/2 && voters > 1 {
		return fmt.Errorf("%w: %v are running, and together with this node they are a majority of %d. "+
			"Start this node as usual",
			ErrRecover, nodes[running], voters)
	}
	for _, f := range others {
		named := slices.Contains(lost, f.node)
		if f.presence == running && named {
			return fmt.Errorf("%w: --lost names %s, but that node is responding. Stop it first", ErrRecover, f.node)
		}
		if f.presence == hung && !named {
			return fmt.Errorf("%w: %s accepts connections, but does not answer (%w). Check this node's settings, "+
				"including TLS. If the unresponsive nodes will never run again with their data, add --lost %s",
				ErrRecover, f.node, f.err, shell.Quote(strings.Join(nodes[hung], ",")))
		}
	}
	return nil
}

// checkLost fails unless all names are those of other members.
func checkLost(servers []raft.Server, self raft.ServerID, lost []string) error {
	var others []string
	for _, m := range servers {
		if m.ID != self {
			others = append(others, nodeOf(m.ID))
		}
	}
	for _, name := range lost {
		if !slices.Contains(others, name) {
			return fmt.Errorf("%w: --lost names %q, but the other members are %v", ErrRecover, name, others)
		}
	}
	return nil
}

// survey looks for all other voters at once.
func (s *stream) survey(servers []raft.Server, self raft.ServerID) []finding {
	others := slices.DeleteFunc(slices.Clone(servers), func(m raft.Server) bool {
		return m.Suffrage != raft.Voter || m.ID == self
	})
	found := make([]finding, len(others))
	var asking sync.WaitGroup
	for i, m := range others {
		asking.Go(func() {
			p, err := s.lookFor(m)
			found[i] = finding{node: nodeOf(m.ID), presence: p, err: err}
		})
	}
	asking.Wait()
	return found
}

func (s *stream) lookFor(m raft.Server) (presence, error) {
	_, address := splitAddress(m.Address)
	h, err := s.ask(address, purposeAsk, askTimeout)
	switch {
	case err == nil && memberID(h.Node, h.Directory) == m.ID:
		return running, nil
	case err == nil || !s.accepts(address):
		return absent, nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		return hung, err
	case isHangUp(err) && s.hangsUpOnAll(address):
		return hung, err
	}
	return obscure, err
}

func (s *stream) accepts(address string) bool {
	c, err := s.open(address, askTimeout)
	if err != nil {
		return false
	}
	c.Close()
	return true
}

// hangsUpOnAll tells a proxy without a backend from a running node with other TLS settings. Both hang up on this node,
// but the running one responds either to plain text or to a TLS handshake.
func (s *stream) hangsUpOnAll(address string) bool {
	for _, conf := range []*tls.Config{nil, {MinVersion: tls.VersionTLS12}} {
		probe := &stream{cfg: s.cfg, directories: s.directories, ctx: s.ctx}
		probe.cfg.ClientTLS = conf
		if _, err := probe.ask(address, purposeAsk, askTimeout); !isHangUp(err) {
			return false
		}
	}
	return true
}

func isHangUp(err error) bool {
	hangUps := []error{io.EOF, io.ErrClosedPipe, syscall.ECONNRESET, syscall.EPIPE}
	return slices.ContainsFunc(hangUps, func(e error) bool { return errors.Is(err, e) })
}
