package raftnode

import (
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// asked lets a test wait until a node has asked another one, some times.
type asked struct {
	dial func(string, string, time.Duration) (net.Conn, error)
	by   chan string
}

// watch makes m say whom it dials.
func watch(m *member) *asked {
	a := &asked{m.cfg.Dial, make(chan string)}
	m.cfg.Dial = func(network, address string, timeout time.Duration) (net.Conn, error) {
		select {
		case a.by <- address:
		default: // nobody waits for it
		}
		return a.dial(network, address, timeout)
	}
	return a
}

// rounds returns when the node has come back to address n times: what it was told
// in all rounds but the last has not let it go on.
func (a *asked) rounds(t *testing.T, address string, n int) {
	t.Helper()
	late := time.After(time.Minute)
	for n > 0 {
		select {
		case to := <-a.by:
			if to == address {
				n--
			}
		case <-late:
			t.Fatalf("%s was not asked within a minute", address)
		}
	}
}

// opening starts a node that may have to wait.
func opening(ctx context.Context, m *member) chan error {
	done := make(chan error, 1)
	go func() { done <- m.open(ctx) }()
	return done
}

func waits(t *testing.T, m *member, opened <-chan error) {
	t.Helper()
	select {
	case err := <-opened:
		t.Fatalf("%s did not wait: %v", m.cfg.Node, err)
	default:
	}
}

func lose(t *testing.T, m *member) {
	t.Helper()
	if err := os.RemoveAll(m.cfg.DataDir); err != nil {
		t.Fatal(err)
	}
}

func TestFirstStartWaitsForTheLastNode(t *testing.T) {
	bubbletest.Run(t, testFirstStartWaitsForTheLastNode)
}

func testFirstStartWaitsForTheLastNode(t *testing.T) {
	c := plan(t, 3)
	first, second, late := c.members[0], c.members[1], c.members[2]
	calls := watch(first)
	opened := []chan error{opening(t.Context(), first), opening(t.Context(), second)}
	calls.rounds(t, late.cfg.Bind, 3)
	waits(t, first, opened[0])
	waits(t, second, opened[1])
	c.start(late)
	for _, err := range opened {
		if err := <-err; err != nil {
			t.Fatal(err)
		}
	}
	c.propose("a")
	c.agree("[a]")
}

// Nothing is lost by emptying a directory while the first start still waits.
func TestDirectoriesMayBeEmptiedBeforeTheFirstStartIsOver(t *testing.T) {
	bubbletest.Run(t, testDirectoriesMayBeEmptiedBeforeTheFirstStartIsOver)
}

func testDirectoriesMayBeEmptiedBeforeTheFirstStartIsOver(t *testing.T) {
	c := plan(t, 3)
	first, second, late := c.members[0], c.members[1], c.members[2]
	opened := opening(t.Context(), first)
	calls := watch(second)
	ctx, cancel := context.WithCancel(t.Context())
	interrupted := opening(ctx, second)
	calls.rounds(t, late.cfg.Bind, 3)
	cancel()
	if err := <-interrupted; !errors.Is(err, context.Canceled) {
		t.Fatalf("have %v, want %v", err, context.Canceled)
	}
	lose(t, second)
	c.start(second, late)
	if err := <-opened; err != nil {
		t.Fatal(err)
	}
	c.propose("a")
	c.agree("[a]")
}

func TestFirstStartGoesOnAfterACrash(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		reason string
		change func(*testing.T, Config)
	}{
		{"before the node has joined", func(*testing.T, Config) {}},
		{"in the middle of the bootstrap", func(t *testing.T, cfg Config) {
			store, err := openBolt(cfg.DataDir)
			if err != nil {
				t.Fatal(err)
			}
			defer store.Close()
			if err := store.SetUint64([]byte("CurrentTerm"), 1); err != nil {
				t.Fatal(err)
			}
		}},
	} {
		bubbletest.Subtest(t, tt.reason, func(t *testing.T) {
			c := plan(t, 3)
			// The others reach this node, so they can begin; it reaches nobody.
			m := c.members[2]
			dial := m.cfg.Dial
			m.cfg.Dial = func(string, string, time.Duration) (net.Conn, error) { return nil, errors.New("no way out") }
			ctx, cancel := context.WithCancel(t.Context())
			opened := opening(ctx, m)
			c.start(c.members[:2]...)
			c.propose("a")
			waits(t, m, opened)
			cancel()
			if err := <-opened; !errors.Is(err, context.Canceled) {
				t.Fatalf("have %v, want %v", err, context.Canceled)
			}
			tt.change(t, m.cfg)
			m.cfg.Dial = dial
			c.start(m)
			c.agree("[a]")
			// It is a voter as the others are.
			c.kill(c.members[0])
			c.propose("b")
			c.agree("[a b]")
		})
	}
}

// Two empty nodes do not begin a new cluster while the third one may have data, and they do not elect it.
func TestTwoLostDirectoriesDoNotBegin(t *testing.T) {
	bubbletest.Run(t, testTwoLostDirectoriesDoNotBegin)
}

func testTwoLostDirectoriesDoNotBegin(t *testing.T) {
	c := newCluster(t, 3)
	c.propose("a")
	keeps := c.members[2]
	for _, m := range c.members {
		c.stop(m)
	}
	lost := c.members[:2]
	var opened []chan error
	calls := watch(lost[0])
	for _, m := range lost {
		lose(t, m)
		opened = append(opened, opening(t.Context(), m))
	}
	calls.rounds(t, keeps.cfg.Bind, 3)
	for i, m := range lost {
		waits(t, m, opened[i])
	}
	c.start(keeps)
	for _, err := range opened {
		if err := <-err; err != nil {
			t.Fatal(err)
		}
	}
	calls.rounds(t, keeps.cfg.Bind, 5) // they ask to be admitted
	for _, m := range c.members {
		if s := m.node.Status(); s.Leader != "" || s.Role == "leader" {
			t.Errorf("%s knows a leader: %+v", m.cfg.Node, s)
		}
	}
}

func TestDifferentListsAreRefusedAtTheFirstStart(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"give all nodes the same list": func(c *Config) {
			c.InitialCluster = append(slices.Clone(c.InitialCluster), Server{"n3", host(7) + ":1"})
		},
		"give all nodes the same --regions and --restore": func(c *Config) { c.Founding = "a backup" },
	} {
		bubbletest.Subtest(t, want, func(t *testing.T) { refusesToBegin(t, change, want) })
	}
}

// refusesToBegin starts two nodes, of which the second has other settings.
func refusesToBegin(t *testing.T, change func(*Config), want string) {
	c := plan(t, 2)
	right := c.members[1].cfg
	c.members[0].cfg.Founding, right.Founding = "regions", "regions"
	c.members[1].cfg = right
	change(&c.members[1].cfg)
	ctx, cancel := context.WithCancel(t.Context())
	first, second := opening(ctx, c.members[0]), opening(ctx, c.members[1])
	var err error
	select { // the one that hears of it first ends, and the other waits for it
	case err = <-first:
		first <- nil
	case err = <-second:
		second <- nil
	}
	if !errors.Is(err, ErrMismatch) || !strings.Contains(err.Error(), want) {
		t.Errorf("have %v, want %v and %s", err, ErrMismatch, want)
	}
	cancel()
	<-first
	<-second
	// Nothing has begun, so the list may still be mended.
	c.members[1].cfg = right
	c.start(c.members...)
	c.propose("a")
	c.agree("[a]")
}
