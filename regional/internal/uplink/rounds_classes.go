package uplink

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// classLists has the list of classes that the leader has last sent for each line, with the leader's digest of it. Both
// sides then send the digest instead, so that unused local-first budgets cause no cross-region traffic.
type classLists struct {
	mu     sync.Mutex
	byLine [usage.Shards]classList
}

// classList is empty if digest is 0.
type classList struct {
	digest  uint64
	classes []uint32
}

// book runs one call with shortened marks. The marks of its response are complete.
func (c *classLists) book(
	ctx context.Context, leader quoratev1.BudgetClient, sender *quoratev1.Sender, req *usage.Request,
) (*quoratev1.BookResponse, error) {
	m := fromRound(sender, req)
	named := c.shorten(m, req)
	resp, err := leader.Book(ctx, m)
	if resp.GetUnknownClassesDigest() {
		c.forget()
		resp, err = leader.Book(ctx, fromRound(sender, req))
	}
	if err != nil {
		return nil, err
	}
	return resp, c.expand(resp, named)
}

// shorten replaces known lists in m, the encoding of req, by their digests. It returns the lists that m names, because
// a concurrent call can replace them before the response arrives.
func (c *classLists) shorten(m *quoratev1.BookRequest, req *usage.Request) map[uint64][]uint32 {
	c.mu.Lock()
	defer c.mu.Unlock()
	named := map[uint64][]uint32{}
	for i, b := range req.Batches {
		if list := c.find(b.Shard, b.Mark.Classes); list.digest != 0 {
			named[list.digest] = list.classes
			m.Batches[i].Mark.Classes = nil
			m.Batches[i].Mark.ClassesDigest = list.digest
		}
	}
	for _, k := range req.Lookups {
		if list := c.byLine[usage.ShardOf(k)]; list.digest != 0 && named[list.digest] == nil {
			named[list.digest] = list.classes
			m.KnownClassesDigests = append(m.KnownClassesDigests, list.digest)
		}
	}
	return named
}

// find returns the known list with these classes. It also tries other lines, because another agent of the region may
// have received this line's list.
func (c *classLists) find(shard int, classes []uint32) classList {
	for i := range usage.Shards {
		if list := c.byLine[(shard+i)%usage.Shards]; slices.Equal(list.classes, classes) {
			return list
		}
	}
	return classList{}
}

// expand fills in the lists that a response names by digest, and remembers each line's list.
func (c *classLists) expand(resp *quoratev1.BookResponse, named map[uint64][]uint32) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range slices.Concat(resp.GetAnswers(), resp.GetLookups()) {
		digest := a.GetMark().GetClassesDigest()
		if digest == 0 || a.GetShard() >= usage.Shards { // toRound refuses the shard
			continue
		}
		if len(a.Mark.Classes) == 0 {
			a.Mark.Classes = named[digest]
		}
		if len(a.Mark.Classes) == 0 {
			return fmt.Errorf("%w: field mark.classes_digest: %x is not in the request", protoconv.ErrMalformed, digest)
		}
		c.byLine[a.GetShard()] = classList{digest, a.Mark.Classes}
	}
	return nil
}

func (c *classLists) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.byLine[:])
}
