package adminapi

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	"github.com/quorate/quorate/coordinator/rules/normal"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// eachReading applies change to every key that the user's input can mean. The coordinators cannot know whether values
// arrive verbatim from Envoy, or normalized from a source like client:ip. It returns the result for the most likely
// key, with a note for each change that was rejected.
func (a adminService) eachReading(ctx context.Context, key *quoratev1.KeyName, change func(*quoratev1.KeyName) (*quoratev1.LimitChange, error)) (*quoratev1.LimitChange, error) {
	domain := key.GetDomain()
	typed := entriesOf(key)
	var set *rules.Set
	if err := a.read(ctx, func(v rpc.View) { set = v.Ledger.Current().Rules() }); err != nil {
		return nil, err
	}
	readings := set.Readings(domain, typed)
	notes := readingNotes(set, domain, typed, readings)
	var resp *quoratev1.LimitChange
	var lastErr error
	for _, entries := range likeliestLast(readings) {
		name := key
		if len(readings) > 1 {
			name = keyName(key, entries)
		}
		result, err := change(name)
		switch status.Code(err) {
		case codes.OK:
			resp = result
		case codes.NotFound:
			lastErr = err
		case codes.InvalidArgument:
			lastErr = err
			notes = append(notes, fmt.Sprintf("nothing was changed for %s: %s", billing.Shown(set, domain, entries),
				status.Convert(err).Message()))
		default:
			return nil, err
		}
	}
	if resp == nil {
		return nil, lastErr
	}
	resp.Notes = append(notes, resp.GetNotes()...)
	return resp, nil
}

// likeliestLast orders readings so that the one most likely to occur in requests comes last. That is the normalized
// form, unless the first reading has an IPv4 address with Envoy's /32 mask.
func likeliestLast(readings [][]rules.Entry) [][]rules.Entry {
	isMasked := func(e rules.Entry) bool {
		network, ok := normal.ParseNetwork(e.Value)
		return ok && network.IsSingleIP() && strings.HasSuffix(e.Value, "/32")
	}
	ordered := slices.Clone(readings)
	if slices.ContainsFunc(readings[0], isMasked) {
		slices.Reverse(ordered)
	}
	return ordered
}

// keyName returns a copy of key with its entries replaced.
func keyName(key *quoratev1.KeyName, entries []rules.Entry) *quoratev1.KeyName {
	name := &quoratev1.KeyName{Domain: key.GetDomain(), LimitName: key.GetLimitName()}
	for _, e := range entries {
		name.Entries = append(name.Entries, &quoratev1.Entry{Key: e.Key, Value: e.Value})
	}
	return name
}

const twoKeysNote = "this matches two keys: %s for values from a source like client:ip or request:path, " +
	"and %s for Envoy and literal values"

// readingNotes explains how the user's entries were interpreted, unless they were taken literally. The notes about
// values that no request has come first, and begin with "warning: ".
func readingNotes(set *rules.Set, domain string, typed []rules.Entry, readings [][]rules.Entry) (notes []string) {
	for _, doubt := range lint.KeyDoubts(set, domain, typed) {
		notes = append(notes, "warning: "+doubt)
	}
	last := readings[len(readings)-1]
	client := set.Grouped(domain, readings[0], nil, normal.IPv6Bits)
	isGrouped := !slices.Equal(client, readings[0])
	switch {
	case isGrouped && len(readings) == 2 && slices.Equal(client, last):
		notes = append(notes, "the rules count this as "+billing.Shown(set, domain, last))
	case isGrouped && len(readings) > 2:
		notes = append(notes, fmt.Sprintf(twoKeysNote,
			billing.Shown(set, domain, last), billing.Shown(set, domain, client)))
	case len(readings) > 2:
		notes = append(notes, fmt.Sprintf("this matches three keys: %s for values from a source like client:ip, "+
			"%s for Envoy, and %s for literal values", billing.Shown(set, domain, last),
			billing.Shown(set, domain, readings[1]), billing.Shown(set, domain, readings[0])))
	case len(readings) > 1 && slices.Equal(last, rules.CanonicalAddresses(readings[0])):
		notes = append(notes, fmt.Sprintf("this matches two keys: %s for Envoy and values from a source like client:ip, "+
			"and %s for literal values", billing.Shown(set, domain, last), billing.Shown(set, domain, readings[0])))
	case len(readings) > 1:
		notes = append(notes, fmt.Sprintf(twoKeysNote,
			billing.Shown(set, domain, last), billing.Shown(set, domain, readings[0])))
	case !sameEntries(typed, last) && set.MatchesOnlyNormalized(domain, typed):
		notes = append(notes, "the rules count this as "+billing.Shown(set, domain, last)+" unless it is from Envoy")
	case !sameEntries(typed, last):
		notes = append(notes, "the rules count this as "+billing.Shown(set, domain, last))
	}
	isGroupedAddress := func(e rules.Entry) bool {
		network, ok := normal.ParseNetwork(e.Value)
		return ok && network.IsSingleIP() && strings.Contains(normal.OfAddress(network.Addr(), 32, normal.IPv6Bits), "/")
	}
	isNetwork := func(e rules.Entry) bool { return strings.Contains(e.Value, fmt.Sprint("/", normal.IPv6Bits)) }
	if slices.ContainsFunc(typed, isGroupedAddress) && slices.ContainsFunc(last, isNetwork) {
		notes = append(notes, fmt.Sprintf("if the agents use an ipv6_prefix_length other than %d, "+
			"specify the network with that length instead of the address", normal.IPv6Bits))
	}
	return notes
}

// sameEntries reports whether a reading contains the user's entries, in any order. Digests always match.
func sameEntries(typed, reading []rules.Entry) bool {
	isMissing := func(e rules.Entry) bool { return rules.DigestIn(e.Value) == "" && !slices.Contains(reading, e) }
	return !slices.ContainsFunc(typed, isMissing)
}
