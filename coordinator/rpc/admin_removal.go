package rpc

import (
	"context"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkRemoval rejects the unforced removal of a region if that could lose refunds. The error is a gRPC status.
func (a adminService) checkRemoval(ctx context.Context, req *quoratev1.RemoveRegionRequest) error {
	if req.GetForce() {
		return nil
	}
	var refusal error
	if err := a.read(ctx, func(v View) { refusal = v.Term.CheckRemoval(v.Now, v.Ledger, req.GetName()) }); err != nil {
		return err
	}
	return a.toStatus(refusal)
}
