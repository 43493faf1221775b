package upgrade

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// frozen has the SHA-256 of each release's archive. Lines are added, and never changed.
var frozen = map[string]string{
	"2816024":  "97906c8de2053dfbc02ac03299cbb23747338261c9f9dd647d516c3556371577",
	"1369d76a": "175bb66cc5fe2dd0c6f1a4c7c0d6d875d94510a571c520a40566c772061f36ac",
	"5409220f": "8b99d6eeb4852411c6e7771b1d41fa7e480cf80f69bd3b525ff8b132383c9baa",
	"90ba8823": "d9679b8dbf2e95ec4ea74828c278ca592063810815db46338bc922f92c6a530a",
	"ce427873": "6dcf5c9fa632a1d84664b6ea5a1bb071da2fa572ebe9f80abd597e5bc122c8b5",
	"3dd12798": "73af3db40e02fa6a72938468b22a8df4410c4ecaa8ab5b5960f54ffb62af4771",
	"07559a02": "ec344bb36d6895d5d9fda5cb5838d3f8a78180c7e7085aa4db5456470c8c11a4",
	"1a2c9c2d": "455a5b0eee73187d06e906ab7ec70b607e942c355ba634ddf41863e9cbf3099b",
	"d24fc721": "fe920d8b8fccd1dcd50bc1bf12c0a76b00734bb2c2fa224398e2246bfe81b716",
	"41fc1d2d": "581005536ab6f8efca51c1c3cfab6c4f3e68cea95624a7d71d251e73d60b9770",
	"1e72dec5": "96f590c1f874903926842deaae74a6cda55b89b34e810468960ec6a9af672558",
	"99cd2b25": "1ed0bf9368e5880de6d128eb24f9bb8331962ce2297d244541ec8764ccd90b4a",
	"bc368ec4": "640790daf2cbb1ff4f5ed8f3d4aba98312485d895ca3a3dd833747eb56ad9aac",
	"285d69d5": "b6a9910b7859d30f85a0b866baaf40303118e431596b701493a2c14f4fc2c018",
}

// eachRelease runs a test on the archive of each release.
func eachRelease(t *testing.T, test func(t *testing.T, archive fs.FS)) {
	t.Helper()
	for commit, want := range frozen {
		t.Run(commit, func(t *testing.T) {
			packed, err := os.ReadFile(filepath.Join("testdata", commit+".zip"))
			must(t, err)
			if have := fmt.Sprintf("%x", sha256.Sum256(packed)); have != want {
				t.Fatalf("the archive has the checksum %s, not %s. It stands for the data that users have: get it back from git", have, want)
			}
			archive, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
			must(t, err)
			synctest.Test(t, func(t *testing.T) { test(t, archive) })
		})
	}
}

func TestEveryArchiveHasAChecksum(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.zip")
	must(t, err)
	if len(paths) != len(frozen) {
		t.Errorf("the archives are %v, and %d have a checksum", paths, len(frozen))
	}
}

func TestADataDirectoryWithOnlyALogOpensWhole(t *testing.T) {
	eachRelease(t, func(t *testing.T, archive fs.FS) { testDataDirectory(t, archive, "log", 0) })
}

func TestADataDirectoryWithASnapshotOpensWhole(t *testing.T) {
	eachRelease(t, func(t *testing.T, archive fs.FS) { testDataDirectory(t, archive, "snapshot", 1) })
}

// copyData returns a copy of a sample's data directory.
func copyData(t *testing.T, archive fs.FS, name string) string {
	t.Helper()
	data, err := fs.Sub(archive, name+"/data")
	must(t, err)
	dir := t.TempDir()
	must(t, os.CopyFS(dir, data))
	return dir
}

func testDataDirectory(t *testing.T, archive fs.FS, name string, snapshots int) {
	if found, err := fs.Glob(archive, name+"/data/snapshots/*/state.bin"); err != nil || len(found) != snapshots {
		t.Fatalf("the sample has the snapshots %v, want %d: %v", found, snapshots, err)
	}
	want := readAnswers(t, archive, name)
	conn := startAt(t, want, coordinator.Config{DataDir: copyData(t, archive, name), ClusterVersion: quota.OldestVersion})
	have := ask(t, quoratev1.NewAdminClient(conn), want.Customers)
	have.withoutMigration(t, want)
	compare(t, have, want, documents, regions, temporaryLimits, history)
	if !want.hasBudgets() {
		compareCarriedOver(t, have, want)
		return
	}
	compare(t, have, want, sessions, leases)
	for i, c := range want.Customers {
		// What the regions have is in their Redis, and regional/redisbucket compares it.
		account := have.Customers[i].Explained.m.GetAccount()
		left := account.GetPoolLevelMicrotokens() + account.GetOverflowMicrotokens()
		for _, d := range c.Explained.m.GetDemand() {
			left += d.GetLevelMicrotokens()
		}
		if key := c.Explained.m.GetAccount().GetKey(); account.GetKey() != key || left/int64(quota.Token) != c.Left {
			t.Errorf("%s has %v left, want %s with %d", account.GetKey(), quota.Tokens(left), key, c.Left)
		}
	}
	compareBooks(t, conn, want, events)
}

// compareBooks compares what a backup has of the books, and more, if the release had books.
func compareBooks(t *testing.T, conn grpc.ClientConnInterface, want answers, more ...func(answers) []string) {
	t.Helper()
	if want.Books == nil {
		return
	}
	have := answers{Books: askBooks(t, conn, want.Books.Payers)}
	have.Books.withoutNewDates(t, want)
	if want.version() >= quota.DefaultsVersion {
		more = append(more, statements, holds, events)
	}
	compare(t, have, want, append(more, records, use, edits, invoices, closedPeriods, blocks)...)
	repeatTopUps(t, conn, want.Books.Payers)
}

// A backup lacks what customers have used of rates, and before cluster version 15 the events.
func TestABackupOpensWhole(t *testing.T) {
	eachRelease(t, func(t *testing.T, archive fs.FS) {
		text, err := fs.ReadFile(archive, "backup.json")
		must(t, err)
		b, err := backup.Read(text)
		must(t, err)
		want := readAnswers(t, archive, "snapshot")
		conn := startAt(t, want, coordinator.Config{DataDir: t.TempDir(), Restore: b, ClusterVersion: quota.OldestVersion})
		have := ask(t, quoratev1.NewAdminClient(conn), want.Customers)
		compare(t, have, want, documents, regions, temporaryLimits, limitsOfCustomers)
		if version := have.version(); version != quota.OldestVersion {
			t.Errorf("the cluster has version %d, want %d", version, quota.OldestVersion)
		}
		compareBooks(t, conn, want)
	})
}

func readAnswers(t *testing.T, archive fs.FS, name string) (a answers) {
	t.Helper()
	text, err := fs.ReadFile(archive, name+"/answers.json")
	must(t, err)
	must(t, json.Unmarshal(text, &a))
	return a
}

// startAt lets virtual time pass until the moment of a sample, and runs a coordinator in the place of
// the one that gave its answers. It returns when the coordinator serves.
func startAt(t *testing.T, sample answers, cfg coordinator.Config) *grpc.ClientConn {
	t.Helper()
	time.Sleep(time.Until(sample.Time))
	member := sample.Status.m.GetMembers()[0]
	cfg.Node, cfg.RaftAddr, cfg.GRPCAddr = member.GetNode(), member.GetRaftAddress(), "127.0.0.1:7600"
	cfg.InitialCluster = cfg.Node + "=" + cfg.RaftAddr
	listeners := map[string]*bufconn.Listener{cfg.RaftAddr: bufconn.Listen(1 << 16), cfg.GRPCAddr: bufconn.Listen(1 << 16)}
	cfg.Listen = func(_, address string) (net.Listener, error) { return listeners[address], nil }
	node, err := coordinator.New(cfg)
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- node.Run(t.Context()); close(ended) }()
	t.Cleanup(func() { must(t, <-ended) })

	conn, err := grpc.NewClient("passthrough:///"+cfg.GRPCAddr, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			return listeners[address].DialContext(ctx)
		}))
	must(t, err)
	t.Cleanup(func() { must(t, conn.Close()) })
	admin := quoratev1.NewAdminClient(conn)
	agents, stopAgents := context.WithCancel(t.Context())
	defer stopAgents()
	hasAgents := false
	for deadline := time.After(time.Minute); ; {
		select {
		case err := <-ended:
			t.Fatalf("the coordinator has stopped: %v", err)
		case <-deadline:
			t.Fatal("the coordinator does not become ready")
		case <-time.After(10 * time.Millisecond):
		}
		status, _ := admin.NodeStatus(t.Context(), &quoratev1.NodeStatusRequest{})
		if status.GetReady() {
			return conn
		}
		if status.GetMigrationProblem() != "" && !hasAgents {
			hasAgents = true
			connectRegions(agents, t, conn, sample)
		}
	}
}

// compare compares some aspects of two answers.
func compare(t *testing.T, have, want answers, aspects ...func(answers) []string) {
	t.Helper()
	for _, aspect := range aspects {
		h, w := aspect(have), aspect(want)
		if len(w) == 0 {
			t.Error("the sample has nothing of one aspect")
		}
		for _, line := range w {
			if !slices.Contains(h, line) {
				t.Errorf("lost: %s", line)
			}
		}
		for _, line := range h {
			if !slices.Contains(w, line) {
				t.Errorf("new:  %s", line)
			}
		}
	}
}
