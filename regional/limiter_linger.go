package regional

import (
	"context"
	"sync"
	"time"
)

// linger is how long a call to the store may outlast its caller's context. Redis has answered or failed by then, unless RedisTimeout is longer.
const linger = time.Second

// lingering is the context of a decision whose caller must learn whether tokens were taken. It ends linger after the caller's, because
// the store may have charged a call that is given up. It starts nothing until somebody waits for it.
type lingering struct {
	caller context.Context
	begin  sync.Once
	done   chan struct{}
	stop   func() bool
}

// callerKey finds the caller's context, for waits that take nothing.
type callerKey struct{}

// callerOf returns the context that ctx lingers after, or else ctx.
func callerOf(ctx context.Context) context.Context {
	if caller, ok := ctx.Value(callerKey{}).(context.Context); ok {
		return caller
	}
	return ctx
}

func (l *lingering) Deadline() (time.Time, bool) {
	deadline, ok := l.caller.Deadline()
	if ok {
		deadline = deadline.Add(linger)
	}
	return deadline, ok
}

func (l *lingering) Done() <-chan struct{} {
	l.begin.Do(func() {
		if l.caller.Done() != nil {
			l.done = make(chan struct{})
			l.stop = context.AfterFunc(l.caller, func() { time.AfterFunc(linger, func() { close(l.done) }) })
		}
	})
	return l.done
}

func (l *lingering) Err() error {
	if err := l.caller.Err(); err != nil {
		select {
		case <-l.Done():
			return err
		default:
		}
	}
	return nil
}

func (l *lingering) Value(key any) any {
	if key == (callerKey{}) {
		return l.caller
	}
	return l.caller.Value(key)
}

// release frees what Done has started.
func (l *lingering) release() {
	if l.begin.Do(func() {}); l.stop != nil {
		l.stop()
	}
}
