package rpc

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/budget"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Backup implements quoratev1.AdminServer.
func (a adminService) Backup(ctx context.Context, _ *quoratev1.BackupRequest) (*quoratev1.BackupResponse, error) {
	if err := a.flush(ctx, budget.All); err != nil {
		return nil, err
	}
	b := backup.Backup{Format: backup.Format, Regions: map[string]int64{}}
	if err := a.read(ctx, func(v View) {
		c := v.Ledger.Current()
		b.Cluster, b.Config, b.Version = v.Ledger.Cluster(), c.Version, v.Ledger.Version()
		for _, s := range c.Sources {
			b.Rules = append(b.Rules, backup.Document{Name: s.Name, Text: s.Text})
		}
		for _, l := range c.Limits {
			b.Limits = append(b.Limits, backup.Limit{
				Key: string(l.Key), Requests: l.Requests, PerUS: int64(l.Per), Reset: l.Reset, Until: l.Until,
				Time: l.Origin.Time, Who: l.Origin.Who, Proven: l.Origin.Proven, Reason: l.Origin.Message,
			})
		}
		weights := map[string]int64{}
		for _, s := range c.Shares {
			weights[s.Region] = s.Weight
		}
		for _, r := range v.Ledger.Regions() {
			if !v.Ledger.Leaves(r) {
				b.Regions[r.Name] = weights[r.Name]
			}
			if r.Session != nil {
				b.Session = max(b.Session, uint64(r.Session.ID))
			}
		}
	}); err != nil {
		return nil, err
	}
	text, err := b.Encode(a.node.Status().Version)
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	a.metrics.backup.SetToCurrentTime()
	return &quoratev1.BackupResponse{Json: text}, nil
}
