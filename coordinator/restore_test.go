package coordinator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestARestoredClusterKnowsWhatWasUsed(t *testing.T) {
	t.Parallel()
	old := budgetCluster(t, 1)
	old.book(old.spending(990))
	c := restoredFrom(t, old)
	c.book(c.spending(1))
	if have := c.used(ada); have != 991 {
		t.Errorf("have %d booked, want 991", have)
	}
}

// The region has been partitioned since before the edit.
func TestARestoredClusterBooksUsageUnderABudgetsFormerName(t *testing.T) {
	t.Parallel()
	old := budgetCluster(t, 1)
	old.book(old.spending(990))
	old.rules(strings.Replace(monthly, "fixed_window", "fixed_window, counter: calls", 1))
	c := restoredFrom(t, old)
	c.book(c.spending(1))
	if have := c.used(ada + "##counter+calls"); have != 991 {
		t.Errorf("have %d booked, want 991", have)
	}
}

// restoredFrom starts a cluster with a backup of another one.
func restoredFrom(t *testing.T, old *cluster) *cluster {
	t.Helper()
	answer, err := admin(t, old.leader()).Backup(t.Context(), &quoratev1.BackupRequest{})
	if err != nil {
		t.Fatal(err)
	}
	b, err := backup.Read(answer.GetJson())
	if err != nil {
		t.Fatal(err)
	}
	return newCluster(t, 1, func(cfg *Config) { cfg.Regions, cfg.Restore = nil, b })
}

// largeBackup has more accounts than fit one log entry, or one message.
func largeBackup() *backup.Backup {
	b := &backup.Backup{
		Format: backup.Format, Cluster: "lost", Config: 1, Version: quota.BudgetVersion, Regions: map[string]int64{"eu": 1},
		Rules: []backup.Document{{Name: "api.yaml", Text: monthly}}, BookedAt: quota.Micros(time.Now().UnixMicro()),
	}
	for i := range 300 {
		b.Accounts = append(b.Accounts, backup.Account{Key: quota.Key(fmt.Sprintf("gone|user=%060000d", i)), Used: quota.Token, At: b.BookedAt})
	}
	return b
}

func accountsOf(m *member) (n int) {
	m.node.fsm.View(func(l *ledger.Ledger) {
		if l.Books() != nil {
			n = l.Books().Len()
		}
	})
	return n
}

// interrupted returns a cluster whose only node has stopped after the first part of the accounts of b.
func interrupted(t *testing.T, b *backup.Backup) *cluster {
	t.Helper()
	c := newCluster(t, 1, func(cfg *Config) { cfg.Regions, cfg.Restore = nil, b })
	m := c.members[0]
	_ = c.stop(m)
	m.cfg.DataDir, m.cfg.Registerer = t.TempDir(), nil
	n, err := New(m.cfg)
	if err == nil {
		err = n.open(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "an election", func() bool { now, _ := n.raft.Leadership(); return now.Leading })
	now, _ := n.raft.Leadership()
	ops := n.cfg.founding()
	for part := range b.Commands() {
		ops = append(ops, ledger.Post{Command: part})
		break
	}
	eventually(t, "the first part", func() bool { _, err := newTerm(n, now.Term).commit(t.Context(), ops); return err == nil })
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err := n.raft.Run(stopped); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestTheNextLeaderFinishesARestoreBeforeItServes(t *testing.T) {
	bubbletest.Run(t, testTheNextLeaderFinishesARestoreBeforeItServes)
}

func testTheNextLeaderFinishesARestoreBeforeItServes(t *testing.T) {
	b := largeBackup()
	c := interrupted(t, b)
	m := c.members[0]

	forgetful := m.cfg
	forgetful.Restore, forgetful.RaftTimeouts.Stall = nil, 2*time.Second
	n, err := New(forgetful)
	if err != nil {
		t.Fatal(err)
	}
	if err := n.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "the same --restore FILE") {
		t.Fatalf("without the backup: have %v", err)
	}

	c.start(m)
	if have := accountsOf(c.leader()); have != len(b.Accounts) {
		t.Fatalf("the leader serves with %d accounts, want %d", have, len(b.Accounts))
	}
	if _, err := admin(t, m).Backup(t.Context(), &quoratev1.BackupRequest{}); status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "Backups.Stream") {
		t.Errorf("in one message: have %v", err)
	}
	stream, err := quoratev1.NewBackupsClient(dial(t, m)).Stream(t.Context(), &quoratev1.StreamRequest{})
	streamed := 0
	for err == nil {
		var part *quoratev1.BackupPart
		part, err = stream.Recv()
		streamed += len(part.GetAccounts())
	}
	if !errors.Is(err, io.EOF) || streamed != len(b.Accounts) {
		t.Errorf("in parts: have %d accounts and %v", streamed, err)
	}
}
