package main

import (
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/transport/dns"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// partsServer streams a backup with two accounts. If hangs is set, it blocks before the second.
type partsServer struct {
	quoratev1.UnimplementedBackupsServer
	hangs bool
}

func (s partsServer) Stream(_ *quoratev1.StreamRequest, stream grpc.ServerStreamingServer[quoratev1.BackupPart]) error {
	head, err := (&backup.Backup{Format: backup.Format, Cluster: "c", Config: 1, Version: quota.BudgetVersion, BookedAt: 9}).Encode("test")
	for i, part := range []*quoratev1.BackupPart{{Json: head, Release: "test"}, {Accounts: []string{"1 2 0 'b'"}}, {Accounts: []string{"3 4 0 'a'"}}} {
		if i == 2 && s.hangs {
			<-stream.Context().Done()
		}
		if err == nil {
			err = stream.Send(part)
		}
	}
	return err
}

func fetchFrom(t *testing.T, s partsServer, timeout time.Duration) (*fetched, error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer()
	quoratev1.RegisterBackupsServer(server, s)
	go server.Serve(l) //nolint:errcheck // ends with Stop
	defer server.Stop()
	ctl := &tool{Endpoints: []string{l.Addr().String()}, Timeout: timeout, creds: insecure.NewCredentials()}
	ctl.names = dns.System()
	ctl.acceptsLeader = new(atomic.Bool)
	return ctl.fetchBackup(t.Context(), io.Discard)
}

func TestABackupInPartsBecomesOneFile(t *testing.T) {
	result, err := fetchFrom(t, partsServer{}, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	content, err := result.content(false)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(content)
	if err != nil {
		t.Fatal(err)
	}
	b, err := backup.Read(text)
	hasRelease := strings.Contains(string(text), `"release": "test"`)
	if err != nil || len(b.Accounts) != 2 || b.Accounts[1].Used != 3 || !hasRelease {
		t.Errorf("have %v:\n%s", err, text)
	}
}

func TestIncompleteBackupIsAnError(t *testing.T) {
	if result, err := fetchFrom(t, partsServer{hangs: true}, 300*time.Millisecond); err == nil {
		t.Errorf("have %v", result)
	}
}
