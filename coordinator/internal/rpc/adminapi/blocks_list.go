package adminapi

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bansearch"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// blocksPerPage is small enough that a page fits in a 4 MiB message.
const blocksPerPage = 1000

// ListBlocks implements quoratev1.BlocksServer. The page token is the last key of the previous page.
func (s blocksService) ListBlocks(ctx context.Context, req *quoratev1.ListBlocksRequest) (*quoratev1.ListBlocksResponse, error) {
	if req.GetDomain() == "" && len(req.GetEntries()) > 0 {
		return nil, rpc.ToStatus(s.node, invalidField("entries", "needs a domain"))
	}
	if req.GetDomain() == "" && len(req.GetKeys()) > 0 {
		return nil, rpc.ToStatus(s.node, invalidField("keys", "needs a domain"))
	}
	var blocks ledger.Blocks
	var set *rules.Set
	err := s.node.Read(ctx, func(v rpc.View) {
		blocks = v.Ledger.Blocks()
		set = v.Ledger.Current().Rules()
	})
	if err != nil {
		return nil, rpc.ToStatus(s.node, err)
	}
	now := rpc.UnixTime()
	all := firstBlocks(blocks.At(now), quota.Key(req.GetPage()), blockFilter(req, set, blocks, now))
	resp := &quoratev1.ListBlocksResponse{}
	if len(all) > blocksPerPage {
		resp.NextPage = string(all[blocksPerPage-1].Key)
		all = all[:blocksPerPage]
	}
	for _, b := range all {
		resp.Blocks = append(resp.Blocks, fromBlock(b))
	}
	return resp, nil
}

// firstBlocks returns, in order, up to blocksPerPage+1 wanted blocks after the given key. It avoids sorting the whole
// set.
func firstBlocks(blocks iter.Seq[ledger.Block], after quota.Key, wanted func(quota.Key) bool) (first []ledger.Block) {
	var upperBound quota.Key // keys from here on cannot be in the result; empty until known
	trim := func() {
		slices.SortFunc(first, func(a, b ledger.Block) int { return cmp.Compare(a.Key, b.Key) })
		if len(first) > blocksPerPage+1 {
			upperBound = first[blocksPerPage+1].Key
			first = first[:blocksPerPage+1]
		}
	}
	for b := range blocks {
		if b.Key > after && (upperBound == "" || b.Key < upperBound) && wanted(b.Key) {
			first = append(first, b)
			if len(first) == 2*blocksPerPage {
				trim()
			}
		}
	}
	trim()
	return first
}

// blockFilter returns a predicate for the keys that a request selects.
func blockFilter(
	req *quoratev1.ListBlocksRequest, set *rules.Set, blocks ledger.Blocks, now quota.Micros,
) func(quota.Key) bool {
	isOfKind := func(k quota.Key) bool { return rules.IsBan(k) || !req.GetOnlyBans() && !rules.IsShadowSwitch(k) }
	if len(req.GetDenying()) > 0 {
		// A scoped credential is checked only against the request's own domain.
		isElsewhere := func(n *quoratev1.KeyName) bool { return req.GetDomain() != "" && n.GetDomain() != req.GetDomain() }
		found := blocksDenying(slices.DeleteFunc(req.GetDenying(), isElsewhere), set, blocks, now)
		return func(k quota.Key) bool { return found[k] && isOfKind(k) }
	}
	if len(req.GetEntries())+len(req.GetKeys()) > 0 {
		found := blocksOfClient(req, set, blocks, now)
		return func(k quota.Key) bool { return found[k] && isOfKind(k) }
	}
	if req.GetDomain() == "" {
		return isOfKind
	}
	prefix := domainPrefix(req.GetDomain())
	return func(k quota.Key) bool { return strings.HasPrefix(string(k), prefix) && isOfKind(k) }
}

// blocksOfClient returns the keys of the blocks and bans that match a request's entries or keys.
func blocksOfClient(
	req *quoratev1.ListBlocksRequest, set *rules.Set, blocks ledger.Blocks, now quota.Micros,
) map[quota.Key]bool {
	descriptor := entriesOf(&quoratev1.KeyName{Entries: req.GetEntries()})
	var client []rules.Entry
	for key, value := range req.GetKeys() {
		client = append(client, rules.Entry{Key: key, Value: value})
	}
	found := map[quota.Key]bool{}
	index := indexOf(req.GetDomain(), blocks, now)
	for _, entries := range [][]rules.Entry{descriptor, client} {
		index.EachUnder(set, req.GetDomain(), entries, func(b quota.Block) bool {
			found[b.Key] = true
			return true
		})
		// Also match the hashed and normalized forms. There are none if these entries cannot form a block.
		spellings, _ := unblockKeys(set, req.GetDomain(), entries)
		for _, k := range spellings {
			found[k] = true
		}
	}
	bans := searchableBans(set, req.GetDomain(), blocks, now)
	for _, m := range bans.Find(descriptor) {
		if m.Denies() {
			found[m.Ban] = true
		}
	}
	if req.GetBelow() {
		addBlocks(bans, req.GetDomain(), blocks, now)
	}
	for _, m := range bans.Find(client) {
		found[m.Ban] = true
	}
	return found
}

// blocksDenying returns the keys of the blocks and bans that deny one of some descriptors.
func blocksDenying(
	names []*quoratev1.KeyName, set *rules.Set, blocks ledger.Blocks, now quota.Micros,
) map[quota.Key]bool {
	found := map[quota.Key]bool{}
	indexes := map[string]*bansearch.Index[quota.Key]{}
	for _, name := range names {
		domain := name.GetDomain()
		if indexes[domain] == nil {
			indexes[domain] = searchableBans(set, domain, blocks, now)
			addBlocks(indexes[domain], domain, blocks, now)
		}
		for _, m := range indexes[domain].Find(entriesOf(name)) {
			if m.Denies() {
				found[m.Ban] = true
			}
		}
	}
	return found
}

// domainPrefix returns the common prefix of a domain's keys.
func domainPrefix(domain string) string { return string(rules.Identity{Domain: domain}.Key()) + "|" }

// bansIn returns the unexpired bans of a domain.
func bansIn(domain string, blocks ledger.Blocks, now quota.Micros) iter.Seq[ledger.Block] {
	prefix := domainPrefix(domain)
	return func(yield func(ledger.Block) bool) {
		for b := range blocks.At(now) {
			if rules.IsBan(b.Key) && strings.HasPrefix(string(b.Key), prefix) && !yield(b) {
				return
			}
		}
	}
}

// searchableBans indexes a domain's unexpired bans for operators' searches.
func searchableBans(set *rules.Set, domain string, blocks ledger.Blocks, now quota.Micros) *bansearch.Index[quota.Key] {
	index := bansearch.New[quota.Key](set, domain)
	for b := range bansIn(domain, blocks, now) {
		_, entries, _ := rules.BlockedBy(b.Key) // validated when it was stored
		index.Add(b.Key, entries)
	}
	return index
}

// addBlocks adds the unexpired blocks that operators have set in a domain to an index of its bans.
func addBlocks(index *bansearch.Index[quota.Key], domain string, blocks ledger.Blocks, now quota.Micros) {
	prefix := domainPrefix(domain)
	for b := range blocks.At(now) {
		if !rules.IsBan(b.Key) && strings.HasPrefix(string(b.Key), prefix) {
			_, entries, _ := rules.BlockedBy(b.Key) // validated when it was stored
			index.Add(b.Key, entries)
		}
	}
}

// indexOf indexes the unexpired blocks of a domain in the same way as agents do.
func indexOf(domain string, blocks ledger.Blocks, now quota.Micros) *rules.Blocks {
	prefix := domainPrefix(domain)
	return new(rules.Blocks).With(func(yield func(quota.Block) bool) {
		for b := range blocks.At(now) {
			if strings.HasPrefix(string(b.Key), prefix) && !yield(b.Block) {
				return
			}
		}
	})
}

func fromBlock(b ledger.Block) *quoratev1.Block {
	name := rpc.NameOf(b.Key)
	m := &quoratev1.Block{
		Domain: name.GetDomain(), Descriptor_: billing.OneLine(name.GetDescriptor_()),
		Who: b.Origin.Who, Proven: b.Origin.Proven, Reason: b.Origin.Message,
	}
	m.Ban = rules.IsBan(b.Key)
	_, entries, _ := rules.BlockedBy(b.Key) // validated when it was stored
	for _, e := range entries {
		m.Entries = append(m.Entries, &quoratev1.Entry{Key: strings.ToValidUTF8(e.Key, "�"), Value: strings.ToValidUTF8(e.Value, "�")})
	}
	m.Until = billing.Timestamp(quota.Micros(b.Until) * quota.Second)
	m.Time = wallTime(b.Origin.Time)
	return m
}
