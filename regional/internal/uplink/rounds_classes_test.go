package uplink

import (
	"context"
	"errors"
	"slices"
	"testing"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// markingLeader answers with one mark, and knows no other digest than that of the mark.
type markingLeader struct {
	quoratev1.BudgetClient
	classes []uint32
	digest  uint64
	// received has the length of each batch's list, and known the further digests of the last request.
	received []int
	known    []uint64
}

func (l *markingLeader) Book(
	_ context.Context, m *quoratev1.BookRequest, _ ...grpc.CallOption,
) (*quoratev1.BookResponse, error) {
	l.known = m.GetKnownClassesDigests()
	for _, b := range m.GetBatches() {
		l.received = append(l.received, len(b.GetMark().GetClasses()))
		if d := b.GetMark().GetClassesDigest(); d != 0 && d != l.digest {
			return &quoratev1.BookResponse{UnknownClassesDigest: true}, nil
		}
	}
	mark := &quoratev1.HintMark{Classes: l.classes, ClassesDigest: l.digest}
	return &quoratev1.BookResponse{Answers: []*quoratev1.LineAnswer{{Shard: uint32(usage.ShardOf("k")), Mark: mark}}}, nil
}

func TestMarksTravelAsDigests(t *testing.T) {
	var lists classLists
	classes := []uint32{1, 2, 3, 4}
	for _, step := range []struct {
		reason   string
		stored   []uint32
		leader   markingLeader
		received []int
	}{
		{"an old leader sends no digest", classes, markingLeader{classes: classes}, []int{4}},
		{"so the next list is full, too", classes, markingLeader{classes: classes, digest: 7}, []int{4}},
		{"both sides know the digest", classes, markingLeader{digest: 7}, []int{0}},
		{"Redis returns with an older mark", classes[:3], markingLeader{classes: classes, digest: 7}, []int{3}},
		{"Redis returns empty", nil, markingLeader{classes: classes, digest: 7}, []int{0}},
		{"the leader has forgotten the digest", classes, markingLeader{classes: classes, digest: 8}, []int{0, 4}},
		{"its new one is used", classes, markingLeader{digest: 8}, []int{0}},
	} {
		req := &usage.Request{Batches: []usage.Batch{{Mark: usage.Mark{Classes: step.stored}}}}
		resp, err := lists.book(t.Context(), &step.leader, nil, req)
		if err != nil || !slices.Equal(resp.Answers[0].Mark.Classes, classes) {
			t.Fatalf("%s: have %v, %v", step.reason, resp, err)
		}
		if !slices.Equal(step.leader.received, step.received) {
			t.Errorf("%s: the leader got lists of %v classes, want %v", step.reason, step.leader.received, step.received)
		}
	}

	lookup := &usage.Request{Lookups: []quota.Key{"k", "k"}}
	leader := &markingLeader{digest: 8}
	if _, err := lists.book(t.Context(), leader, nil, lookup); err != nil || !slices.Equal(leader.known, []uint64{8}) {
		t.Errorf("a lookup names the digests %v, and has the error %v", leader.known, err)
	}
	if _, err := lists.book(t.Context(), &markingLeader{digest: 9}, nil, lookup); !errors.Is(err, protoconv.ErrMalformed) {
		t.Errorf("an answer with an unknown digest: have %v", err)
	}
}
