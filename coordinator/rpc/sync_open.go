package rpc

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// syncAnswer is the outcome of a sync request. resp is nil for a report, which needs no response.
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

// openSync tracks a stream's in-flight sync, which is handled in its own goroutine.
type openSync struct {
	done chan syncAnswer // nil if no sync is in flight
}

// take dispatches a request. Reports and the stream's first request, which identifies the agent, are handled inline.
// Any other sync runs in the background, once the previous one has been answered.
func (o *openSync) take(
	m *quoratev1.SyncRequest, first bool,
	handle func(*quoratev1.SyncRequest) syncAnswer, send func(quota.SyncResponse) error,
) error {
	if first || m.GetSeq() == 0 {
		return handle(m).deliver(send)
	}
	if o.done != nil {
		previous := <-o.done
		o.done = nil
		if err := previous.deliver(send); err != nil {
			return err
		}
	}
	done := make(chan syncAnswer, 1)
	o.done = done
	go func() { done <- handle(m) }()
	return nil
}

// abandon cancels the in-flight sync, and waits for its goroutine.
func (o *openSync) abandon(cancel context.CancelFunc) {
	cancel()
	if o.done != nil {
		<-o.done
	}
}
