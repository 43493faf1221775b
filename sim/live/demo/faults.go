package demo

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/sim/live"
)

// errNoRegion means that a button names a region that does not exist.
var errNoRegion = errors.New("there is no such region")

// faults are what can happen to the World: by the script, or by somebody who presses a button of the page. It
// implements console.Faults.
type faults struct {
	world *live.World
	watch *live.Watch
	note  func(string)
	away  time.Duration // how long a leader stays stopped

	ctx     context.Context //nolint:containedctx // the buttons have only that of their request
	running sync.WaitGroup

	killedTerm atomic.Uint64 // of the leader that was killed last

	mu         sync.Mutex
	pressed    bool // a button was pressed: the script leaves the faults to the people
	stopped    bool // a leader is stopped
	partitions int
}

// Cut cuts a region off from all coordinators, or connects it again.
func (f *faults) Cut(region string, off bool) error { return f.cut(region, off, true) }

func (f *faults) cut(region string, off, pressed bool) error {
	r := f.world.Region(region)
	if r == nil {
		return fmt.Errorf("%w: %q", errNoRegion, region)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.pressed = f.pressed || pressed; f.pressed && !pressed || r.IsCut() == off {
		return nil
	}
	if off {
		r.Cut()
		f.partitions++
		f.note(region + " cut off from all coordinators")
		return nil
	}
	r.Heal()
	if r.Destination() != r {
		return f.revive(r)
	}
	f.note(region + " reaches the coordinators again")
	return nil
}

// lose makes a region go dark, and moves its traffic. Connecting it again revives it.
func (f *faults) lose(region, survivor string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.pressed {
		return nil
	}
	r := f.world.Region(region)
	r.MoveTraffic(f.world.Region(survivor))
	r.Cut()
	f.partitions++
	f.note(region + " dies, and its traffic moves to " + survivor)
	return eachAgent(r, (*live.Agent).Freeze)
}

func (f *faults) revive(r *live.Region) error {
	if err := eachAgent(r, (*live.Agent).Thaw); err != nil {
		return err
	}
	r.MoveTraffic(nil)
	f.note(r.Name + " recovers, and its traffic returns")
	return nil
}

func eachAgent(r *live.Region, do func(*live.Agent) error) (err error) {
	for _, a := range r.Agents {
		err = errors.Join(err, do(a))
	}
	return err
}

// IsCut reports whether a region is cut off.
func (f *faults) IsCut(region string) bool {
	r := f.world.Region(region)
	return r != nil && r.IsCut()
}

// StopLeader kills the leader, and starts it again later.
func (f *faults) StopLeader() error { return f.stopLeader(true) }

func (f *faults) stopLeader(pressed bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.pressed = f.pressed || pressed; f.pressed && !pressed || f.stopped {
		return nil
	}
	leader, err := f.world.Leader(f.ctx)
	if err != nil {
		return err
	}
	f.stopped = true
	f.killedTerm.Store(f.watch.Sight().Term)
	leader.Kill()
	f.note("leader " + leader.Name + " killed")
	f.running.Go(func() {
		timer := time.NewTimer(f.away)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-f.ctx.Done():
			return
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.stopped = false
		if err := leader.Restart(); err != nil {
			f.note(fmt.Sprintf("%s failed to start: %v", leader.Name, err))
			return
		}
		f.note(leader.Name + " started again")
	})
	return nil
}

// cuts returns how often a region was cut off.
func (f *faults) cuts() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.partitions
}
