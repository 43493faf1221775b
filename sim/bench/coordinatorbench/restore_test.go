package coordinatorbench_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"runtime"
	"testing"
	"time"
	"weak"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/nodetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestARestoredNodeFreesItsBackup(t *testing.T) {
	node, accountsOfBackup := restoringNode(t, backupOfRecords(t))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- node.Run(ctx)
		cancel()
	}()
	accounts := 0
	count := func(v nodetest.View) { accounts = v.Ledger.Books().Len() }
	for ctx.Err() == nil && nodetest.Of(node).Read(ctx, count) != nil {
		time.Sleep(20 * time.Millisecond)
	}
	isKept := func() bool {
		runtime.GC()
		return accountsOfBackup.Value() != nil
	}
	for deadline := time.Now().Add(20 * time.Second); isKept() && time.Now().Before(deadline); {
		time.Sleep(100 * time.Millisecond)
	}
	if accounts != customersPerCall || isKept() {
		t.Errorf("have %d accounts, want %d; the backup is in memory: %t", accounts, customersPerCall, isKept())
	}
	cancel()
	must(t, <-ended)
}

// backupOfRecords returns the backup of a real coordinator with customersPerCall records.
func backupOfRecords(t *testing.T) []byte {
	regions := []live.RegionSpec{}
	for _, name := range []string{"ap", "eu", "us"} {
		regions = append(regions, live.RegionSpec{Name: name, Store: live.StoreNone})
	}
	world, err := live.Start(t.Context(), live.Options{Coordinators: 1, Rules: usualPlan.document(), Regions: regions})
	must(t, err)
	defer func() { must(t, world.Close()) }()
	leader, err := world.AwaitLeader(t.Context())
	must(t, err)
	conn, err := grpc.NewClient(leader.GRPCAddr(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	defer conn.Close()
	req := &quoratev1.ImportCustomersRequest{Domain: "bench"}
	for n := range customersPerCall {
		req.Rows = append(req.Rows, &quoratev1.CustomerRow{
			Keys: map[string]string{"user": customerName(n)}, Used: new(float64(1 + n%97)), Limit: new(limitOf(n)),
			Anchor: new(fmt.Sprintf("2025-%02d-%02d", 1+n%11, 2+n%27)),
		})
	}
	_, err = quoratev1.NewCustomersClient(conn).ImportCustomers(t.Context(), req)
	must(t, err)
	return receiveBackup(t, conn)
}

func receiveBackup(t *testing.T, conn *grpc.ClientConn) []byte {
	stream, err := quoratev1.NewBackupsClient(conn).Stream(t.Context(), &quoratev1.StreamRequest{})
	must(t, err)
	part, err := stream.Recv()
	must(t, err)
	b, err := backup.Read(part.GetJson())
	for err == nil {
		part, err = stream.Recv()
		for _, text := range part.GetAccounts() {
			var a backup.Account
			must(t, a.UnmarshalText([]byte(text)))
			b.Accounts = append(b.Accounts, a)
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	file, err := b.Encode("bench")
	must(t, err)
	return file
}

// restoringNode returns a node that will start from a backup, and a pointer that is nil once its accounts are freed.
func restoringNode(t *testing.T, file []byte) (*coordinator.Node, weak.Pointer[backup.Account]) {
	restored, err := backup.Read(file)
	must(t, err)
	cfg := coordinator.Config{Node: "n1", DataDir: filepath.Join(t.TempDir(), "data"), Restore: restored}
	for _, addr := range []*string{&cfg.RaftAddr, &cfg.GRPCAddr, &cfg.AdminAddr} {
		free, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		defer free.Close()
		*addr = free.Addr().String()
	}
	cfg.InitialCluster = "n1=" + cfg.RaftAddr
	accounts := weak.Make(&restored.Accounts[0])
	node, err := coordinator.New(cfg)
	must(t, err)
	return node, accounts
}
