//go:build !linux

package load

import "time"

// ticker is Go's own, so that the package builds where the benchmark cannot read CPU times.
type ticker struct{ *time.Ticker }

func newTicker(interval time.Duration) (ticker, error) { return ticker{time.NewTicker(interval)}, nil }

func (t ticker) wait() error {
	<-t.C
	return nil
}

func (t ticker) stop() { t.Stop() }
