package adminapi

import (
	"context"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxBackupBytes is about the size up to which accounts are sent in one message.
const maxBackupBytes = 16 << 20

// TakeBackup names a backup in the audit log.
const TakeBackup = "take a backup"

// Backup implements quoratev1.AdminServer.
func (a adminService) Backup(ctx context.Context, _ *quoratev1.BackupRequest) (*quoratev1.BackupResponse, error) {
	b, err := a.backup(ctx)
	if err != nil {
		return nil, err
	}
	bytes := 0
	for _, account := range b.Accounts {
		bytes += account.Bytes()
	}
	for _, event := range b.Events {
		bytes += event.Bytes()
	}
	if bytes > maxBackupBytes {
		return nil, status.Errorf(codes.FailedPrecondition,
			"the backup has %d accounts and %d events, too many for one message. "+
				"Use quoratectl from the coordinators' release, or call Backups.Stream", len(b.Accounts), len(b.Events))
	}
	text, err := b.Encode(a.node.Status().Version)
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	a.logBackup(ctx, b)
	a.lastBackup.SetToCurrentTime()
	return &quoratev1.BackupResponse{Json: text}, nil
}

type backupsService struct {
	quoratev1.UnimplementedBackupsServer
	*Service
}

// Stream implements quoratev1.BackupsServer. The client writes the file, so the leader spends little time on it.
func (s backupsService) Stream(_ *quoratev1.StreamRequest, stream grpc.ServerStreamingServer[quoratev1.BackupPart]) error {
	b, err := s.backup(stream.Context())
	if err != nil {
		return err
	}
	head, first := *b, &quoratev1.BackupPart{Release: s.node.Status().Version}
	head.Accounts = nil
	head.Events = nil
	if first.Json, err = head.Encode(first.GetRelease()); err != nil {
		return status.Error(codes.Internal, err.Error())
	}
	s.logBackup(stream.Context(), b) // before sending, because a client can stop halfway
	if err := stream.Send(first); err != nil {
		return err
	}
	for p := range b.Commands() {
		part := &quoratev1.BackupPart{}
		for _, e := range p.Events {
			text, _ := backup.Event(e).MarshalText() // which never fails
			part.Events = append(part.Events, string(text))
		}
		for _, a := range p.Accounts {
			text, _ := backup.Account(a).MarshalText() // which never fails
			part.Accounts = append(part.Accounts, string(text))
		}
		if err := stream.Send(part); err != nil {
			return err
		}
	}
	s.lastBackup.SetToCurrentTime()
	return nil
}

func (s *Service) logBackup(ctx context.Context, b *backup.Backup) {
	s.LogCall(ctx, TakeBackup, fmt.Sprintf("%d accounts, configuration version %d", len(b.Accounts), b.Config), nil)
}

// backup returns a backup with all that the regions have spent until now. The error is a gRPC status.
func (s *Service) backup(ctx context.Context) (*backup.Backup, error) {
	if err := s.flush(ctx, usage.All); err != nil {
		return nil, err
	}
	if err := s.turnAll(ctx); err != nil {
		return nil, rpc.ToStatus(s.node, err)
	}
	for {
		b, whole, err := s.tryBackup(ctx)
		if whole || err != nil {
			return b, rpc.ToStatus(s.node, err)
		}
	}
}

// turnAll closes the periods that have ended, which readers see as closed already.
func (s *Service) turnAll(ctx context.Context) error {
	for left := usage.All; ; {
		var turn usage.Set
		err := s.node.Read(ctx, func(v rpc.View) {
			if books := v.Ledger.Books(); books != nil {
				turn = books.NextTurn(left)
			}
		})
		if turn == 0 || err != nil {
			return err
		}
		post := ledger.Post{Command: budget.Command{Turn: turn}}
		if err := s.node.Edit(ctx, post, func(rpc.View, ledger.Result) {}); err != nil {
			return err
		}
		left &^= turn
	}
}

// tryBackup reads the state. Accounts that have their own periods are read shard by shard, so that entries do not wait
// for all of them. whole is false if the rules have changed meanwhile, because that can move accounts.
func (s *Service) tryBackup(ctx context.Context) (b *backup.Backup, whole bool, err error) {
	b = &backup.Backup{Format: backup.Format, Regions: map[string]int64{}}
	var rulesVersion uint64
	var inSteps bool
	var size int
	err = s.node.Read(ctx, func(v rpc.View) {
		rulesVersion = v.Ledger.Current().RulesVersion
		inSteps = s.cfg.Books != nil
		if inSteps {
			size = v.Ledger.Books().Len()
		}
	})
	b.Accounts = make([]backup.Account, 0, size+size/64) // some are opened meanwhile
	var accounts []budget.Account
	for shard := 0; err == nil && inSteps && shard < usage.Shards; shard++ {
		err = s.cfg.Books.Peek(func(v rpc.View) { accounts = v.Ledger.Books().AppendAccounts(accounts[:0], shard) })
		b.Accounts = appendAccounts(b.Accounts, accounts)
	}
	if err != nil {
		return nil, false, err
	}
	var blocks ledger.Blocks
	var events budget.Queue
	err = s.node.Read(ctx, func(v rpc.View) {
		describe(b, v)
		blocks = v.Ledger.Blocks()
		whole = !inSteps || v.Ledger.Current().RulesVersion == rulesVersion
		books := v.Ledger.Books()
		if books == nil {
			return
		}
		b.BookedAt = books.Now()
		if !inSteps {
			b.Accounts = appendAccounts(nil, books.Accounts())
		}
		b.Windows = books.Windows()
		b.Absences = books.Absences()
		b.Renamed = renamed(books)
		b.Gaps = books.Gaps()
		for _, e := range books.Tombstones() {
			b.Tombstones = append(b.Tombstones, backup.Tombstone(e))
		}
		for _, p := range books.Positions() {
			b.Lines = append(b.Lines, backup.Line(p))
		}
		events = books.Events()
	})
	for _, e := range events.Undelivered() {
		b.Events = append(b.Events, backup.Event(e))
	}
	b.Blocks = backup.Grouped(blocks.At(rpc.UnixTime()))
	return b, whole, err
}

// renamed returns Backup.Renamed.
func renamed(books *budget.Books) map[string]string {
	all := map[string]string{}
	for _, m := range books.Moves() {
		all[m.From] = m.To
	}
	return all
}

// appendAccounts appends those accounts from which a new one would differ.
func appendAccounts(dst []backup.Account, all []budget.Account) []backup.Account {
	for _, a := range all {
		hasPlan := a.Chosen > 0 || a.Statement.Newest != nil
		if a.Used > 0 || hasPlan || a.Customer != nil || a.Running.Charged != 0 || len(a.Holds) > 0 {
			dst = append(dst, backup.Account(a))
		}
	}
	return dst
}

// describe puts all but the accounts into a backup.
func describe(b *backup.Backup, v rpc.View) {
	c := v.Ledger.Current()
	b.Cluster, b.Config, b.Version = v.Ledger.Cluster(), c.Version, v.Ledger.Version()
	for _, s := range c.Sources {
		b.Rules = append(b.Rules, backup.Document{Name: s.Name, Text: s.Text})
	}
	for _, l := range c.Limits {
		b.Limits = append(b.Limits, backup.Limit{
			Key: string(l.Key), Requests: l.Requests, PerUS: int64(l.Per), Reset: l.Reset, Until: l.Until, Basis: l.Basis,
			Time: l.Origin.Time, Who: l.Origin.Who, Proven: l.Origin.Proven, Reason: l.Origin.Message,
		})
	}
	for _, g := range c.Generations.Rates {
		b.Generations = append(b.Generations, backup.Generation(g))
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
}
