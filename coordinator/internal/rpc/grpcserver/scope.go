package grpcserver

import (
	"path"

	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	reflectionv1alpha "google.golang.org/grpc/reflection/grpc_reflection_v1alpha" //nolint:staticcheck // it is served
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

// scopeRule says how a method treats a caller whose certificate is scoped to one domain. It applies after the role
// check, so a scope never adds a permission.
type scopeRule int

const (
	// clusterWide methods refuse scoped callers. So does every method without a rule.
	clusterWide scopeRule = iota
	// sharedByAll methods show only the rules or the cluster's health.
	sharedByAll
	// ownDomain methods require that the request names the caller's domain.
	ownDomain
	// ownDomainByDefault methods list all domains if the request names none. A scoped caller gets its own instead.
	ownDomainByDefault
	// confinedByHandler methods have no domain in their request, so their handlers use Callers.ScopeOf.
	confinedByHandler
)

var scopeRules = map[string]scopeRule{
	v1.Lease_Sync_FullMethodName:               clusterWide,
	v1.Budget_Book_FullMethodName:              clusterWide,
	v1.Budget_Due_FullMethodName:               clusterWide,
	v1.BlockFeed_Follow_FullMethodName:         clusterWide,
	v1.Bans_ReportOffenders_FullMethodName:     clusterWide,
	v1.Bans_ReadBanClock_FullMethodName:        clusterWide,
	v1.ConfigChunks_FetchChunks_FullMethodName: clusterWide,
	v1.HeldRules_AcceptRules_FullMethodName:    clusterWide,
	v1.Admin_AddRegion_FullMethodName:          clusterWide,
	v1.Admin_DrainRegion_FullMethodName:        clusterWide,
	v1.Admin_RemoveRegion_FullMethodName:       clusterWide,
	v1.Admin_AddNode_FullMethodName:            clusterWide,
	v1.Admin_RemoveNode_FullMethodName:         clusterWide,
	v1.Admin_StepDown_FullMethodName:           clusterWide,
	v1.Admin_Backup_FullMethodName:             clusterWide,
	v1.Backups_Stream_FullMethodName:           clusterWide,
	v1.Cluster_Upgrade_FullMethodName:          clusterWide,
	v1.Cluster_PreviewUpgrade_FullMethodName:   clusterWide,
	v1.Leadership_Transfer_FullMethodName:      clusterWide,

	v1.Admin_ListEdits_FullMethodName:    sharedByAll,
	v1.Admin_NodeStatus_FullMethodName:   sharedByAll,
	healthv1.Health_Check_FullMethodName: sharedByAll,
	healthv1.Health_List_FullMethodName:  sharedByAll,
	healthv1.Health_Watch_FullMethodName: sharedByAll,

	reflectionv1.ServerReflection_ServerReflectionInfo_FullMethodName:      sharedByAll,
	reflectionv1alpha.ServerReflection_ServerReflectionInfo_FullMethodName: sharedByAll,

	v1.Admin_SetLimit_FullMethodName:            ownDomain,
	v1.Admin_ResetLimit_FullMethodName:          ownDomain,
	v1.Resets_ResetRule_FullMethodName:          ownDomain,
	v1.Admin_RemoveLimit_FullMethodName:         ownDomain,
	v1.Admin_Explain_FullMethodName:             ownDomain,
	v1.Blocks_AddBlocks_FullMethodName:          ownDomain,
	v1.Blocks_RemoveBlocks_FullMethodName:       ownDomain,
	v1.Shadow_SetShadow_FullMethodName:          ownDomain,
	v1.Accounts_ListUsage_FullMethodName:        ownDomain,
	v1.Customers_SetCustomer_FullMethodName:     ownDomain,
	v1.Customers_GetCustomer_FullMethodName:     ownDomain,
	v1.Customers_ListCustomers_FullMethodName:   ownDomain,
	v1.Customers_RemoveCustomer_FullMethodName:  ownDomain,
	v1.Customers_TopUpCustomer_FullMethodName:   ownDomain,
	v1.Customers_ImportCustomers_FullMethodName: ownDomain,
	v1.Customers_ExportUsage_FullMethodName:     ownDomain,
	v1.Periods_RenewCustomer_FullMethodName:     ownDomain,
	v1.Erasures_EraseCustomer_FullMethodName:    ownDomain,

	v1.Admin_ListLimits_FullMethodName:     ownDomainByDefault,
	v1.Admin_ListLeases_FullMethodName:     ownDomainByDefault,
	v1.Blocks_ListBlocks_FullMethodName:    ownDomainByDefault,
	v1.Customers_ListEvents_FullMethodName: ownDomainByDefault,

	v1.Admin_GetRules_FullMethodName:      confinedByHandler,
	v1.Admin_ApplyRules_FullMethodName:    confinedByHandler,
	v1.Admin_PreviewRules_FullMethodName:  confinedByHandler,
	v1.Admin_CompleteRules_FullMethodName: confinedByHandler,
	v1.Admin_ListRegions_FullMethodName:   confinedByHandler,
	v1.Admin_Activity_FullMethodName:      confinedByHandler,
}

// confine refuses a request outside the caller's scope, and sets the default domain of a list. req is nil for a stream.
func confine(id identity.ID, method string, req any) error {
	if id.Scope == "" {
		return nil
	}
	switch scopeRules[method] {
	case sharedByAll, confinedByHandler:
		return nil
	case ownDomainByDefault:
		setDefaultDomain(req.(proto.Message).ProtoReflect(), id.Scope)
		return rpc.CheckDomains(id, domainsIn(req)...)
	case ownDomain:
		return rpc.CheckDomains(id, domainsIn(req)...)
	default:
		return rpc.OutOfScope(id, path.Base(method)+" concerns the whole cluster")
	}
}

func setDefaultDomain(req protoreflect.Message, domain string) {
	if field := req.Descriptor().Fields().ByName("domain"); !req.Has(field) {
		req.Set(field, protoreflect.ValueOfString(domain))
	}
}

// domainsIn returns the domains that a request refers to, or a single "" if it specifies none.
func domainsIn(req any) []string {
	if explain, ok := req.(*v1.ExplainRequest); ok && len(explain.GetKey()) > 0 {
		domains := []string{rpc.DomainOfKey(explain.GetKey())}
		if len(explain.GetEntries()) > 0 { // their denials are listed even if there is a key
			domains = append(domains, explain.GetDomain())
		}
		return domains
	}
	switch req := req.(type) {
	case interface{ GetKey() *v1.KeyName }:
		return []string{req.GetKey().GetDomain()}
	case interface{ GetDomain() string }:
		return []string{req.GetDomain()}
	}
	return []string{""}
}
