package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// syncAnswer is what has become of a request. A report has no response.
type syncAnswer struct {
	resp *quota.SyncResponse
	err  error
}

// deliver sends the response, if there is one. An error ends the stream.
func (a syncAnswer) deliver(send func(quota.SyncResponse) error) error {
	if a.err != nil || a.resp == nil {
		return a.err
	}
	return send(*a.resp)
}

// openSync is the sync of a stream that is being answered, by a goroutine of its own.
type openSync struct {
	done chan syncAnswer // nil if no sync is open
}

// take handles a report at once, and also the first request of a stream, which names its agent. Any other sync becomes
// the open one, after the one before it has been answered.
func (o *openSync) take(
	m *quoratev1.SyncRequest, first bool,
	answer func(*quoratev1.SyncRequest) syncAnswer, send func(quota.SyncResponse) error,
) error {
	if first || m.GetSeq() == 0 {
		return answer(m).deliver(send)
	}
	if o.done != nil {
		last := <-o.done
		o.done = nil
		if err := last.deliver(send); err != nil {
			return err
		}
	}
	done := make(chan syncAnswer, 1)
	o.done = done
	go func() { done <- answer(m) }()
	return nil
}

// abandon ends the context of the open sync, and waits for its goroutine.
func (o *openSync) abandon(cancel context.CancelFunc) {
	cancel()
	if o.done != nil {
		<-o.done
	}
}
