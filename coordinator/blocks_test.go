package coordinator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func blocksOfUsers(n int) *quoratev1.AddBlocksRequest {
	q := &quoratev1.AddBlocksRequest{Domain: "api", Reason: "fraud", Until: timestamppb.New(time.Now().Add(time.Hour))}
	for i := range n {
		q.Keys = append(q.Keys, &quoratev1.BlockKey{Entries: []*quoratev1.Entry{{Key: "user", Value: fmt.Sprint("ü ", i)}}})
	}
	return q
}

func (c *cluster) blocks() (all *quoratev1.ListBlocksResponse) {
	c.t.Helper()
	eventually(c.t, "list the blocks", func() bool {
		all = &quoratev1.ListBlocksResponse{}
		for client := quoratev1.NewBlocksClient(dial(c.t, c.leader())); ; {
			page, err := client.ListBlocks(c.t.Context(), &quoratev1.ListBlocksRequest{Page: all.GetNextPage()})
			if all.Blocks, all.NextPage = append(all.Blocks, page.GetBlocks()...), page.GetNextPage(); all.GetNextPage() == "" {
				return err == nil
			}
		}
	})
	return all
}

func TestBlocksOutliveTheirLeaderAndTheirCluster(t *testing.T) {
	bubbletest.Run(t, testBlocksOutliveTheirLeaderAndTheirCluster)
}

func testBlocksOutliveTheirLeaderAndTheirCluster(t *testing.T) {
	old := newCluster(t, 3)
	old.rules(document)
	eventually(t, "block", func() bool {
		_, err := quoratev1.NewBlocksClient(dial(t, old.leader())).AddBlocks(t.Context(), blocksOfUsers(1500))
		return err == nil
	})
	var switched *quoratev1.SetShadowResponse
	eventually(t, "turn shadow mode on", func() bool {
		q := &quoratev1.SetShadowRequest{Domain: "api", On: true, ForS: 3600, Reason: "incident"}
		switched, _ = quoratev1.NewShadowClient(dial(t, old.leader())).SetShadow(t.Context(), q)
		return switched != nil
	})
	want := old.blocks()
	if b := want.GetBlocks(); len(b) != 1500 || b[0].GetReason() != "fraud" || b[0].GetUntil() == nil || b[0].GetTime() == nil {
		t.Fatalf("have %d blocks, the first %v", len(b), b[0])
	}
	old.agree()
	old.kill(old.leader())
	var answer *quoratev1.BackupResponse
	eventually(t, "a backup", func() (ok bool) {
		answer, _ = admin(t, old.leader()).Backup(t.Context(), &quoratev1.BackupRequest{})
		return answer != nil
	})
	b, err := backup.Read(answer.GetJson())
	if err != nil {
		t.Fatal(err)
	}
	restored := newCluster(t, 1, func(cfg *Config) { cfg.Regions, cfg.Restore = nil, b })
	if have := restored.blocks(); !proto.Equal(have, want) {
		t.Errorf("the restored cluster has %d blocks, or others", len(have.GetBlocks()))
	}
	regions, err := admin(t, restored.leader()).ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
	if have := regions.GetShadowSwitches(); len(have) != 1 || !proto.Equal(have[0], switched.GetSwitches()[0]) {
		t.Errorf("the restored cluster has the shadow switches %v: %v", have, err)
	}
	b, _ = backup.Read(answer.GetJson())
	b.Blocks[0].Keys[0] = "api|user=a b"
	text, _ := b.Encode("test")
	if _, err := backup.Read(text); err == nil || !strings.Contains(err.Error(), `item 1 of "blocks"`) {
		t.Errorf("a backup with a key that no agent could read: have %v", err)
	}
}

func TestBlocksThatAreRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.rules(document)
	ended, wrong := blocksOfUsers(1), blocksOfUsers(3)
	ended.Until, wrong.Keys[1].Entries[0].Value = timestamppb.New(time.Now().Add(-time.Minute)), ""
	for _, row := range []struct {
		q    *quoratev1.AddBlocksRequest
		code codes.Code
		want string
	}{
		{blocksOfUsers(0), codes.InvalidArgument, "invalid request: `keys` is missing or empty; specify"},
		{blocksOfUsers(50_001), codes.FailedPrecondition, "at most 50000"},
		{ended, codes.InvalidArgument, "specify a later one"},
		{wrong, codes.InvalidArgument, "key 2 cannot be blocked"},
	} {
		_, err := quoratev1.NewBlocksClient(dial(t, c.leader())).AddBlocks(t.Context(), row.q)
		if status.Code(err) != row.code || !strings.Contains(err.Error(), row.want) || len(c.blocks().GetBlocks()) > 0 {
			t.Errorf("have %v, want %q and no block", err, row.want)
		}
	}
}

func TestAListOnlyExtendsBlocks(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.rules(document)
	now := time.Now().Truncate(time.Second)
	block := func(users int, reason string, lasts time.Duration) {
		q := blocksOfUsers(users)
		q.Reason = reason
		q.ExtendOnly = reason == "feed"
		q.Until = timestamppb.New(now.Add(lasts))
		if _, err := quoratev1.NewBlocksClient(dial(t, c.leader())).AddBlocks(t.Context(), q); err != nil {
			t.Fatal(err)
		}
	}
	block(3, "feed", 2*time.Hour)
	block(2, "spam", time.Hour)
	block(1, "fraud", 9*time.Hour)
	block(4, "feed", 5*time.Hour)
	var have []string
	for _, b := range c.blocks().GetBlocks() {
		have = append(have, fmt.Sprint(b.GetReason(), " ", b.GetUntil().AsTime().Sub(now).Hours()))
	}
	want := "fraud 9, spam 5, feed 5, feed 5"
	if strings.Join(have, ", ") != want {
		t.Errorf("have %q, want %s", have, want)
	}
}

func TestTheLeaderListsOnlyTheBlocksThatDenySomeDescriptors(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCluster(t, 1)
		c.rules(document)
		client := quoratev1.NewBlocksClient(dial(t, c.leader()))
		eventually(t, "block", func() bool {
			_, err := client.AddBlocks(t.Context(), blocksOfUsers(20))
			return err == nil
		})
		user := func(name string) *quoratev1.Entry { return &quoratev1.Entry{Key: "user", Value: name} }
		page, err := client.ListBlocks(t.Context(), &quoratev1.ListBlocksRequest{Denying: []*quoratev1.KeyName{
			{Domain: "api", Entries: []*quoratev1.Entry{user("ü 3")}},
			{Domain: "api", Entries: []*quoratev1.Entry{{Key: "path", Value: "/"}, user("ü 7")}},
			{Domain: "api", Entries: []*quoratev1.Entry{user("ann")}},
			{Domain: "shop", Entries: []*quoratev1.Entry{user("ü 9")}},
		}})
		var have []string
		for _, b := range page.GetBlocks() {
			have = append(have, b.GetEntries()[0].GetValue())
		}
		if err != nil || strings.Join(have, ",") != "ü 3,ü 7" {
			t.Errorf("have the blocks of %q: %v", have, err)
		}

		foreign := []*quoratev1.KeyName{{Domain: "api", Entries: []*quoratev1.Entry{user("ü 3")}}}
		page, err = client.ListBlocks(t.Context(), &quoratev1.ListBlocksRequest{Domain: "shop", Denying: foreign})
		if err != nil || len(page.GetBlocks()) > 0 {
			t.Errorf("a request for shop has the blocks %v of another domain: %v", page.GetBlocks(), err)
		}
	})
}
