package world

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// process models an agent's goroutine that blocks in store calls. The event loop runs one at a time, which keeps the
// simulation deterministic.
type process struct {
	agent *agent
	life  int
	// caller is the request being decided, or nil.
	caller *caller
	// pays says that it pays the remote charges of other regions.
	pays bool
	// ended is called from the event loop afterwards. finished is false if the agent was killed before.
	ended func(finished bool)

	resume func() (struct{}, bool)
	stop   func()
	// yield is nil in a world whose stores answer at once.
	yield func(struct{}) bool
}

// errKilled unwinds a process whose agent has ended.
var errKilled = errors.New("the agent was killed")

// spawn runs work as a process of the agent.
func (a *agent) spawn(c *caller, work func(), ended func(finished bool)) {
	w := a.region.w
	p := &process{agent: a, life: a.lives, caller: c, ended: ended}
	if w.lag() == 0 {
		outer := w.running
		w.running = p
		work()
		w.running = outer
		ended(true)
		return
	}
	p.resume, p.stop = iter.Pull(func(yield func(struct{}) bool) {
		defer recoverKilled()
		p.yield = yield
		work()
	})
	w.processes[p] = true
	p.run()
}

func recoverKilled() {
	r := recover()
	if err, _ := r.(error); r != nil && !errors.Is(err, errKilled) {
		panic(r)
	}
}

// run resumes a process until it blocks or returns.
func (p *process) run() {
	w := p.agent.region.w
	if p.agent.lives != p.life {
		p.stop()
		delete(w.processes, p)
		p.ended(false)
		return
	}
	outer := w.running
	w.running = p
	_, sleeps := p.resume()
	w.running = outer
	if !sleeps {
		delete(w.processes, p)
		p.ended(true)
	}
}

// sleepUntil blocks the running process until a true time.
func (p *process) sleepUntil(at quota.Micros) {
	p.agent.region.w.loop.At(at, p.run)
	if !p.yield(struct{}{}) {
		panic(errKilled)
	}
}

// stopProcesses frees the processes that still sleep when a run is over.
func (w *World) stopProcesses() {
	for p := range w.processes {
		p.stop()
	}
}

// deadline is a context whose deadline is in simulated true time.
type deadline struct {
	context.Context
	w  *World
	at quota.Micros
}

// callerContext returns the context for a new request.
func (w *World) callerContext() context.Context {
	if w.plan.Deadline == 0 {
		return context.Background()
	}
	return deadline{context.Background(), w, w.loop.Now() + w.plan.Deadline}
}

func (d deadline) Deadline() (time.Time, bool) { return time.UnixMicro(int64(d.at)), true }

func (d deadline) Err() error {
	if d.w.loop.Now() > d.at {
		return context.DeadlineExceeded
	}
	return nil
}

// callerNow returns the caller whose request the running process decides, nil for none.
func (w *World) callerNow() *caller {
	if w.running == nil {
		return nil
	}
	return w.running.caller
}
