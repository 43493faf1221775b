package adminapi

import (
	"context"
	"encoding/hex"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/callercerts"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (a adminService) NodeStatus(
	ctx context.Context, _ *quoratev1.NodeStatusRequest,
) (*quoratev1.NodeStatusResponse, error) {
	s := a.node.Status()
	resp := &quoratev1.NodeStatusResponse{
		Node: s.Node, Cluster: s.Cluster, Role: s.Role, Leader: s.Leader, LeaderAddress: s.LeaderAddress,
		Term: s.Term, AppliedIndex: s.Applied, CommitIndex: s.Commit, StateHash: hex.EncodeToString(s.Hash[:]),
		Version: s.Version, Ready: s.Ready, Accounts: int64(s.Accounts), Missing: s.Missing, RulesProblem: s.RulesProblem,
		ClockUs: int64(s.Clock), BooksTimeUs: int64(s.BooksTime),
		TimeZoneData: s.TimeZoneData, TimeZones: s.TimeZones, StuckRegions: s.StuckRegions,
		ClusterVersion: uint32(rpc.ClusterVersion(a.cfg.Versions)), Protocol: uint32(quota.NewestVersion),
		Webhook: webhookMessage(s.Webhook), CrowdedRules: s.CrowdedRules, DiskProblem: s.DiskProblem,
		MigrationProblem: s.MigrationProblem,
	}
	a.addOwnAccess(ctx, resp)
	if s.HeadroomOK {
		h := int64(s.Headroom)
		resp.WorstHeadroomMicrotokens = &h
	}
	for _, m := range s.Members {
		resp.Members = append(resp.Members, &quoratev1.Member{
			Id: m.ID, Node: m.Node, RaftAddress: m.Address, Voter: m.Voter, Answers: m.Answers,
		})
	}
	for _, m := range s.Waiting {
		resp.Waiting = append(resp.Waiting, &quoratev1.WaitingNode{Node: m.Node, RaftAddress: m.Address})
	}
	return resp, nil
}

func (a adminService) AddNode(ctx context.Context, req *quoratev1.AddNodeRequest) (*quoratev1.MembersChange, error) {
	return a.changeMembers(ctx, "add node "+req.GetNode(), a.node.AddNode(req.GetNode()))
}

func (a adminService) RemoveNode(
	ctx context.Context, req *quoratev1.RemoveNodeRequest,
) (*quoratev1.MembersChange, error) {
	return a.changeMembers(ctx, "remove node "+req.GetMember(), a.node.RemoveNode(req.GetMember()))
}

func (a adminService) StepDown(ctx context.Context, _ *quoratev1.StepDownRequest) (*quoratev1.MembersChange, error) {
	return a.changeMembers(ctx, "let another node lead", a.node.StepDown())
}

// changeMembers logs and returns the outcome of a change of the nodes.
func (a adminService) changeMembers(ctx context.Context, what string, err error) (*quoratev1.MembersChange, error) {
	err = rpc.ToStatus(a.node, err)
	a.LogCall(ctx, billing.OneLine(what), "done", err)
	return &quoratev1.MembersChange{}, err
}

type leadershipService struct {
	quoratev1.UnimplementedLeadershipServer
	*Service
}

// Transfer implements quoratev1.LeadershipServer.
func (l leadershipService) Transfer(
	ctx context.Context, req *quoratev1.TransferRequest,
) (*quoratev1.TransferResponse, error) {
	if req.GetNode() == "" {
		return nil, status.Error(codes.InvalidArgument, "node is empty; specify the name of the next leader")
	}
	err := rpc.ToStatus(l.node, l.node.StepDownTo(req.GetNode()))
	l.LogCall(ctx, billing.OneLine("transfer leadership to node "+req.GetNode()), "done", err)
	return &quoratev1.TransferResponse{}, err
}

func webhookMessage(s *rpc.WebhookStatus) *quoratev1.WebhookStatus {
	if s == nil {
		return nil
	}
	return &quoratev1.WebhookStatus{
		Waiting:     int64(s.Waiting),
		OldestAgeUs: s.OldestAge.Microseconds(),
		Problem:     s.Problem,
		PausedUs:    s.Paused.Microseconds(),
	}
}

// addOwnAccess adds this node's revocation list and callers to its status.
func (s *Service) addOwnAccess(ctx context.Context, resp *quoratev1.NodeStatusResponse) {
	if !s.callers.TLS {
		return
	}
	caller, _ := s.callers.ScopeOf(ctx)
	resp.Access = callercerts.ForScope(s.cfg.CallerCerts.Report(), caller.Scope)
}
