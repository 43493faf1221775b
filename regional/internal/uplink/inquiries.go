package uplink

import (
	"context"

	"github.com/quorate/quorate/regional/core/agentloop"
)

// inquire asks the leader for what decisions without the store lack, until ctx ends.
func (r *rounds) inquire(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.budgets.Inquire:
		}
		in := r.budgets.Reporter.BeginInquiry()
		if in == nil {
			continue
		}
		if resp, err := r.book(ctx, &in.Request, ""); err == nil { // rounds meet the same errors, and log them
			r.EndInquiry(in, resp)
		}
		_ = pause(ctx, agentloop.InquiryPause)
	}
}
