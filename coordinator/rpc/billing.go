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

// isForBilling reports whether a method concerns customers. The billing role may call only these.
func isForBilling(method string) bool {
	return slices.Contains([]string{
		quoratev1.Customers_ServiceDesc.ServiceName, quoratev1.Blocks_ServiceDesc.ServiceName, quoratev1.Accounts_ServiceDesc.ServiceName,
		quoratev1.Periods_ServiceDesc.ServiceName, quoratev1.Erasures_ServiceDesc.ServiceName,
	}, path.Base(path.Dir(method)))
}

// inWhoseName returns the effective caller: the HTTP API's client if a coordinator is forwarding its call, and
// otherwise the certificate's holder.
func inWhoseName(ctx context.Context, holder identity.ID) (identity.ID, error) {
	method, _ := grpc.Method(ctx)
	names := metadata.ValueFromIncomingContext(ctx, webapi.ForHeader)
	if holder.Role == identity.Coordinator && len(names) > 0 && isForBilling(method) {
		return identity.Parse(holder.Domain, names[len(names)-1])
	}
	return holder, nil
}
