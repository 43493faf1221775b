package shed

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"syscall"
)

// Track is a pipe through which a goroutine wakes itself. The wake-up queues behind all sockets that are readable and
// all goroutines that are runnable, just as an answer of Redis does. The run queue alone would not do, because the
// backlog of thousands of connections is in the kernel.
type Track struct {
	in, out *os.File
	poller  syscall.RawConn
	token   [1]byte
}

// NewTrack returns a track, which must be closed.
func NewTrack() (*Track, error) {
	out, in, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("open pipe for load shedding: %w", err)
	}
	t := &Track{in: in, out: out}
	t.poller, err = out.SyscallConn()
	if err != nil {
		return nil, errors.Join(fmt.Errorf("poll pipe for load shedding: %w", err), t.Close())
	}
	return t, nil
}

// Lap returns when the work that is ready now has had its turn. Where pipes cannot be polled, it only yields.
func (t *Track) Lap() {
	sent := false
	// A plain Read would find the token without asking the poller.
	_ = t.poller.Read(func(uintptr) (done bool) {
		if sent {
			return true
		}
		_, err := t.in.Write(t.token[:])
		sent = err == nil
		return !sent
	})
	if sent {
		_, _ = t.out.Read(t.token[:])
	}
	runtime.Gosched() // for those that the poller has woken at the same time
}

// Close closes the pipe.
func (t *Track) Close() error { return errors.Join(t.in.Close(), t.out.Close()) }
