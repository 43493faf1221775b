package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	"github.com/quorate/quorate/deployments/quoratetest"
)

const (
	// poll is how often the documents are read if there are no events about edits.
	poll = 2 * time.Second
	// adoptTimeout is how long regions may take to adopt an edit before it is said that they have not.
	adoptTimeout = 10 * time.Second
)

// errStopped means that the coordinator did not take an edit in time.
var errStopped = errors.New("the coordinator is not responding. The edit will be applied when it recovers")

// session applies the documents to a cluster whenever they change, and prints the results.
type session struct {
	cluster        *quoratetest.Cluster
	paths          []string
	input          rules.Input
	stdout, stderr io.Writer
	log            *slog.Logger
	readyFile      string
	console        string                 // the address of the web page
	try            atomic.Pointer[string] // a command that sends a request, for the page
	mistake        atomic.Pointer[error]  // of the documents that were parsed last

	read    []quota.Source // the documents when they were last read
	skipped rules.Problems // the files that were left out then
	problem string         // the error of the last read, or empty
	waits   bool           // the documents cannot be applied now: a region is cut off, or the coordinator stopped
	set     *rules.Set     // the rules that were applied last; nil before the first

	bans map[quota.Block]bool // those in effect, which are printed already
}

// run applies the documents now and after each change, until ctx ends. It fails if the cluster
// fails.
func (s *session) run(ctx context.Context) error {
	watching, stop := context.WithCancel(ctx)
	changed := rulefiles.Watch(watching, s.log, poll, s.paths...)
	defer func() {
		stop()
		for range changed { // until the watch has ended
		}
	}()
	failed := make(chan error, 1)
	go func() { failed <- s.cluster.Wait(watching) }() // until stop
	banTicks := time.Tick(bansEvery)
	retryTicks := time.Tick(poll)
	err := s.update(ctx)
	for err == nil {
		select {
		case err := <-failed:
			return err
		case <-changed:
			err = s.update(ctx)
		case <-retryTicks:
			if s.waits {
				err = s.update(ctx)
			}
		case <-banTicks:
			s.printNewBans(ctx)
		}
	}
	return err
}

// update applies the documents if they have changed. It prints problems of the documents, and
// returns only errors of the program.
func (s *session) update(ctx context.Context) error {
	found, err := s.reader().Reread(s.read, s.paths...)
	if !slices.Equal(found.Skipped, s.skipped) {
		s.skipped = found.Skipped
		output.Warnings(s.stderr, s.skipped)
	}
	sources, problem := found.Sources, ""
	if err != nil {
		problem = err.Error()
	}
	same := slices.Equal(sources, s.read) && problem == s.problem
	if same && !s.waits {
		return nil
	}
	s.read, s.problem = sources, problem
	set, sources, err := s.parse(sources, err)
	before := s.inForce(ctx)
	if err == nil {
		wait, cancel := context.WithTimeout(ctx, adoptTimeout)
		defer cancel()
		err = s.cluster.SetDocuments(wait, sources)
	}
	waited, late := s.waits, errors.Is(err, context.DeadlineExceeded)
	if late {
		if now, unknown := s.cluster.Documents(ctx); unknown != nil || !slices.Equal(now, sources) {
			err, late = errStopped, false
		}
	}
	s.waits = errors.Is(err, ledger.ErrAway) || errors.Is(err, errStopped)
	switch {
	case ctx.Err() != nil || errors.Is(err, quoratetest.ErrClosed):
		return nil //nolint:nilerr // the session ends
	case s.waits && waited && same: // it was said before
		return nil
	case err != nil && !late:
		s.refuse(err)
		return nil
	}
	s.set = set
	try := s.example(s.cluster.Regions[0])
	s.try.Store(&try)
	if before != nil {
		fmt.Fprintln(s.stdout, "applied:", summary(rules.Diff(before, set)))
	} else {
		if err := s.writeReady(); err != nil {
			return err
		}
		s.welcome()
	}
	s.advise()
	if len(s.bans) > 0 {
		fmt.Fprintf(s.stdout, "New rules do not lift bans (%d in effect); use quoratectl unblock.\n", len(s.bans))
	}
	for _, r := range s.cluster.Regions {
		if r.IsCut() {
			fmt.Fprintf(s.stdout, "Region %s is partitioned, and will catch up when it reconnects.\n", r.Name)
			late = false
		}
	}
	if late {
		fmt.Fprintln(s.stdout, "Not all regions have it yet.")
	}
	return nil
}

// advise prints the warnings that `quoratectl rules apply` has for the rules in effect.
func (s *session) advise() {
	var regions quota.Shares
	for _, r := range s.cluster.Regions {
		regions = append(regions, quota.Share{Region: r.Name, Weight: 1})
	}
	slices.SortFunc(regions, func(a, b quota.Share) int { return strings.Compare(a.Region, b.Region) })
	output.Warnings(s.stderr, slices.Concat(lint.Doubts(s.set), lint.SmallShares(s.set, regions)))
}

func (s *session) reader() rulefiles.Reader {
	return rulefiles.Reader{MergeDomains: s.input.MergeDomains}
}

// parse takes the result of reading the files. It returns their rules, and the documents to apply.
func (s *session) parse(read []quota.Source, unread error) (set *rules.Set, documents []quota.Source, err error) {
	if err = unread; err == nil {
		input := s.input
		input.Defaults = &rules.Defaults{}
		set, documents, err = input.Parse(read)
	}
	s.mistake.Store(new(err))
	return set, documents, err
}

// whyNoRules returns the mistake in the documents. Call parse before.
func (s *session) whyNoRules() error { return *s.mistake.Load() }

// inForce returns the rules in force, nil before the first. quoratectl can have changed them.
func (s *session) inForce(ctx context.Context) *rules.Set {
	if s.set == nil {
		return nil
	}
	documents, err := s.cluster.Documents(ctx)
	if err != nil { // the coordinator is stopped
		return s.set
	}
	set, err := rules.Accepted(documents)
	if err != nil {
		return s.set
	}
	return set
}

// refuse prints why the documents are not applied, and which rules are in force.
func (s *session) refuse(err error) {
	what, instead := "not applied", "The previous rules stay in effect."
	if s.set == nil {
		what, instead = "no rules yet", "Fix the file and save it. Until then, requests get status 503."
	}
	fmt.Fprintf(s.stderr, "%s:\n  %s\n%s\n", what, strings.ReplaceAll(output.Lines(strings.TrimSpace(err.Error())), "\n", "\n  "), instead)
}

// maxListed bounds how many changes summary lists.
const maxListed = 3

// summary lists the changes in one line.
func summary(changes []rules.Change) string {
	if len(changes) == 0 {
		return "the edit does not change any rule"
	}
	var all []string
	for _, c := range changes[:min(maxListed, len(changes))] {
		all = append(all, fmt.Sprintf("%s %s (%s)", c.RuleID, c.Kind, c.Detail))
	}
	if more := len(changes) - maxListed; more > 0 {
		all = append(all, fmt.Sprintf("and %d more", more))
	}
	return output.Line(strings.Join(all, ", "))
}
