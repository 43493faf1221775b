package rounds

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAListOfClassesIsLeftOutOnlyIfTheAgentHasNamedIt(t *testing.T) {
	var lists ClassLists
	answer := func(req *quoratev1.BookRequest, classes []uint32) *quoratev1.HintMark {
		mark := &quoratev1.HintMark{Classes: classes}
		lists.Shorten(req, &quoratev1.BookResponse{Answers: []*quoratev1.LineAnswer{{}, {Mark: mark}}})
		return mark
	}
	request := func(mark *quoratev1.HintMark) *quoratev1.BookRequest {
		return &quoratev1.BookRequest{Batches: []*quoratev1.Batch{{Mark: mark}, {}}}
	}
	classes := make([]uint32, 1000)
	first := answer(request(&quoratev1.HintMark{Classes: classes}), classes)
	if len(first.Classes) != len(classes) || first.ClassesDigest == 0 {
		t.Fatalf("an agent that sends full lists gets %d classes and digest %x", len(first.Classes), first.ClassesDigest)
	}

	short := request(&quoratev1.HintMark{ClassesDigest: first.ClassesDigest})
	if !lists.Expand(short) || !slices.Equal(short.Batches[0].Mark.Classes, classes) {
		t.Fatal("the digest is not expanded")
	}
	lookup := &quoratev1.BookRequest{KnownClassesDigests: []uint64{first.ClassesDigest}}
	for _, req := range []*quoratev1.BookRequest{short, lookup} {
		if have := proto.Size(answer(req, classes)); have != 9 {
			t.Errorf("an unchanged list takes %d bytes, want 9", have)
		}
		if have := answer(req, classes[1:]); len(have.Classes) != len(classes)-1 {
			t.Errorf("a changed list has %d classes", len(have.Classes))
		}
	}

	for i := range uint32(maxClassLists) {
		lists.add([]uint32{i, 2, 3})
	}
	if len(lists.byDigest) > maxClassLists || lists.Expand(short) {
		t.Errorf("the oldest of %d lists is still cached", len(lists.byDigest))
	}
}
