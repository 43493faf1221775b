package rpc

import (
	"context"
	"path"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/internal/webapi"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// isForBilling reports whether a method is about customers. The role billing may call these and no others.
func isForBilling(method string) bool {
	return slices.Contains([]string{
		quoratev1.Customers_ServiceDesc.ServiceName, quoratev1.Blocks_ServiceDesc.ServiceName, quoratev1.Accounts_ServiceDesc.ServiceName,
		quoratev1.Periods_ServiceDesc.ServiceName, quoratev1.Erasures_ServiceDesc.ServiceName,
	}, path.Base(path.Dir(method)))
}

// inWhoseName returns the caller of the HTTP API if a coordinator passes on its call, and otherwise the holder of the certificate.
func inWhoseName(ctx context.Context, holder identity.ID) (identity.ID, error) {
	method, _ := grpc.Method(ctx)
	if names := metadata.ValueFromIncomingContext(ctx, webapi.ForHeader); holder.Role == identity.Coordinator && len(names) > 0 && isForBilling(method) {
		return identity.Parse(holder.Domain, names[len(names)-1])
	}
	return holder, nil
}
