package grpcserver

import (
	"cmp"
	"context"
	"path"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	reflectionv1alpha "google.golang.org/grpc/reflection/grpc_reflection_v1alpha"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/adminapi"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Who may call a method. A coordinator may look, so that quoratectl works on its machine.
var (
	agents    = []identity.Role{identity.Agent}
	operators = []identity.Role{identity.Operator}
	support   = []identity.Role{identity.Support, identity.Operator}
	readers   = []identity.Role{identity.Reader, identity.Support, identity.Operator, identity.Coordinator}
	everybody = []identity.Role{identity.Agent, identity.Reader, identity.Support, identity.Operator, identity.Coordinator}
)

// callers has the roles that may call each method. Nobody may call a method that is not here.
var callers = map[string][]identity.Role{
	quoratev1.Lease_Sync_FullMethodName: agents, // of the certificate's region only: see rpc.Callers.CheckAgent

	quoratev1.Budget_Book_FullMethodName: agents, // likewise
	quoratev1.Budget_Due_FullMethodName:  agents,

	quoratev1.BlockFeed_Follow_FullMethodName: agents, // likewise

	quoratev1.Bans_ReportOffenders_FullMethodName: agents, // likewise
	quoratev1.Bans_ReadBanClock_FullMethodName:    agents,

	quoratev1.ConfigChunks_FetchChunks_FullMethodName: agents,

	quoratev1.Blocks_AddBlocks_FullMethodName:    support,
	quoratev1.Blocks_RemoveBlocks_FullMethodName: support,
	quoratev1.Blocks_ListBlocks_FullMethodName:   readers,

	quoratev1.Shadow_SetShadow_FullMethodName: operators,

	quoratev1.HeldRules_AcceptRules_FullMethodName: operators,

	quoratev1.Admin_ApplyRules_FullMethodName:   operators,
	quoratev1.Resets_ResetRule_FullMethodName:   operators,
	quoratev1.Admin_AddRegion_FullMethodName:    operators,
	quoratev1.Admin_DrainRegion_FullMethodName:  operators,
	quoratev1.Admin_RemoveRegion_FullMethodName: operators,
	quoratev1.Admin_AddNode_FullMethodName:      operators,
	quoratev1.Admin_RemoveNode_FullMethodName:   operators,
	quoratev1.Admin_StepDown_FullMethodName:     operators,

	quoratev1.Cluster_Upgrade_FullMethodName:        operators,
	quoratev1.Cluster_PreviewUpgrade_FullMethodName: readers,
	quoratev1.Leadership_Transfer_FullMethodName:    operators,

	quoratev1.Admin_SetLimit_FullMethodName:    support,
	quoratev1.Admin_ResetLimit_FullMethodName:  support,
	quoratev1.Admin_RemoveLimit_FullMethodName: support,

	quoratev1.Admin_GetRules_FullMethodName:      readers,
	quoratev1.Admin_ListLimits_FullMethodName:    readers,
	quoratev1.Admin_ListEdits_FullMethodName:     readers,
	quoratev1.Admin_PreviewRules_FullMethodName:  readers,
	quoratev1.Admin_CompleteRules_FullMethodName: readers,
	quoratev1.Admin_ListRegions_FullMethodName:   readers,
	quoratev1.Admin_ListLeases_FullMethodName:    readers,
	quoratev1.Admin_Explain_FullMethodName:       readers,
	quoratev1.Admin_NodeStatus_FullMethodName:    readers,
	quoratev1.Admin_Activity_FullMethodName:      readers,
	quoratev1.Admin_Backup_FullMethodName:        readers,
	quoratev1.Accounts_ListUsage_FullMethodName:  readers,
	quoratev1.Backups_Stream_FullMethodName:      readers,

	quoratev1.Customers_SetCustomer_FullMethodName:     support,
	quoratev1.Customers_RemoveCustomer_FullMethodName:  support,
	quoratev1.Customers_TopUpCustomer_FullMethodName:   support,
	quoratev1.Customers_ImportCustomers_FullMethodName: support,
	quoratev1.Periods_RenewCustomer_FullMethodName:     support,
	quoratev1.Erasures_EraseCustomer_FullMethodName:    operators,
	quoratev1.Customers_GetCustomer_FullMethodName:     readers,
	quoratev1.Customers_ListCustomers_FullMethodName:   readers,
	quoratev1.Customers_ExportUsage_FullMethodName:     readers,
	quoratev1.Customers_ListEvents_FullMethodName:      readers,

	reflectionv1.ServerReflection_ServerReflectionInfo_FullMethodName:      readers,
	reflectionv1alpha.ServerReflection_ServerReflectionInfo_FullMethodName: readers,

	healthv1.Health_Check_FullMethodName: everybody,
	healthv1.Health_List_FullMethodName:  everybody,
	healthv1.Health_Watch_FullMethodName: everybody,
}

// roleCheck are the interceptors that hold callers to the table. Without TLS there are none, because
// nobody can prove who he is.
func (s *Server) roleCheck() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.UnaryInterceptor(func(ctx context.Context, req any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
			if err := s.permit(ctx, info.FullMethod, req); err != nil {
				s.logRefusal(ctx, info.FullMethod, err)
				return nil, err
			}
			return handle(ctx, req)
		}),
		grpc.StreamInterceptor(func(srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
			if err := s.permit(stream.Context(), info.FullMethod, nil); err != nil {
				s.logRefusal(stream.Context(), info.FullMethod, err)
				return err
			}
			return handle(srv, s.revocable(stream))
		}),
	}
}

// logRefusal puts a refused change or backup into the audit log.
func (s *Server) logRefusal(ctx context.Context, method string, err error) {
	switch allowed := callers[method]; {
	case slices.Equal(allowed, operators), slices.Equal(allowed, support):
		s.Admin.LogCall(ctx, path.Base(method), "", err)
	case method == quoratev1.Admin_Backup_FullMethodName, method == quoratev1.Backups_Stream_FullMethodName:
		s.Admin.LogCall(ctx, adminapi.TakeBackup, "", err)
	}
}

// permit returns an error if the caller may not make a request. req is nil for a stream.
func (s *Server) permit(ctx context.Context, method string, req any) error {
	id, err := s.callers.Identify(ctx)
	if err == nil {
		s.callerCerts.Observe(identity.Chain(rpc.Connection(ctx)))
		err = s.checkRevoked(ctx, id)
	}
	if err != nil {
		return err
	}
	allowed := callers[method]
	if slices.Contains(allowed, id.Role) || id.Role == identity.Billing && rpc.IsForBilling(method) {
		return confine(id, method, req)
	}
	name := path.Base(method)
	if len(allowed) == 0 {
		return status.Errorf(codes.PermissionDenied, "%s may not call %s: no role allows it", id, name)
	}
	get := identity.ID{Role: allowed[0], Region: "REGION", Name: "NAME"}
	if scopeRules[method] != clusterWide {
		get.Scope = id.Scope
	}
	return status.Errorf(codes.PermissionDenied,
		"%s may not call %s: this needs a certificate with the role %s. Create one with `quoratectl certs issue %s`",
		id, name, allowed[0], get.Path())
}

// checkRevoked refuses a revoked caller. If a coordinator forwards the call, the certificate is that coordinator's, and
// id is the original caller.
func (s *Server) checkRevoked(ctx context.Context, id identity.ID) error {
	revoked := s.cfg.Revoked
	if err := cmp.Or(revoked.Check(identity.Chain(rpc.Connection(ctx))...), revoked.CheckID(id)); err != nil {
		return status.Error(codes.PermissionDenied, err.Error())
	}
	return nil
}

// revocable returns a stream that fails at its first message after the caller is revoked.
func (s *Server) revocable(stream grpc.ServerStream) grpc.ServerStream {
	if s.cfg.Revoked == nil {
		return stream
	}
	id, _ := s.callers.Identify(stream.Context()) // permit has already rejected callers without an identity
	return revocableStream{stream, func() error { return s.checkRevoked(stream.Context(), id) }}
}

type revocableStream struct {
	grpc.ServerStream
	check func() error
}

func (s revocableStream) SendMsg(m any) error {
	if err := s.check(); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(m)
}

func (s revocableStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	return s.check()
}
