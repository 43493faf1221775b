package load

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// ticker is a timer of the kernel. Those of an idle Go process are up to a millisecond late, which is
// more than a decision takes.
type ticker struct{ file *os.File }

func newTicker(interval time.Duration) (ticker, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return ticker{}, err
	}
	every := unix.NsecToTimespec(int64(interval))
	if err := unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Interval: every, Value: every}, nil); err != nil {
		return ticker{}, errors.Join(err, unix.Close(fd))
	}
	return ticker{os.NewFile(uintptr(fd), "timer")}, nil
}

// wait returns when there has been a tick since it last returned.
func (t ticker) wait() error {
	var ticks [8]byte
	_, err := t.file.Read(ticks[:])
	return err
}

func (t ticker) stop() { _ = t.file.Close() }
