package headers

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/regional/enforce"
)

// policy is one item of RateLimit and RateLimit-Policy.
type policy struct {
	name   string          // no other policy of the decision has it
	status *enforce.Status // of the descriptor that has the least left of this limit
}

// policies has one policy for each limit that counted a request.
type policies []policy

// policiesOf returns them in the order of the descriptors, and within one in the order of its rule.
func policiesOf(d enforce.Decision) policies {
	var all policies
	for i := range d.Statuses {
		s := &d.Statuses[i]
		for j := range d.Limits {
			if d.Limits[j].Rule == s.Rule {
				all.add(&d.Limits[j])
			}
		}
		if s.Limit != nil && !s.Shadowed && !isHidden(&d, s) {
			all.add(s)
		}
	}
	return all
}

func (all *policies) add(s *enforce.Status) {
	i := all.index(s)
	if i < 0 {
		*all = append(*all, policy{name: all.freeName(PolicyName(s.Rule, s.Limit)), status: s})
		return
	}
	p := &(*all)[i]
	if p.status.Reason == enforce.NotAsked && p.status.Partial || s.Remaining < p.status.Remaining && !s.Partial {
		p.status = s
	}
}

// index returns where the limit of s is, or -1. Limits are compared by value, because overrides and the terms of
// customers are copies.
func (all policies) index(s *enforce.Status) int {
	return slices.IndexFunc(all, func(p policy) bool {
		a, b := p.status.Limit, s.Limit
		sameSize := a.RequestsPerUnit == b.RequestsPerUnit && a.Capacity == b.Capacity
		return sameSize && a.Name == b.Name && p.status.Rule.ID == s.Rule.ID
	})
}

// freeName returns name, or name-2, name-3 and so on if that is taken. Draft 12 compares names without case.
func (all policies) freeName(name string) string {
	free := name
	for n := 2; slices.ContainsFunc(all, func(p policy) bool { return strings.EqualFold(p.name, free) }); n++ {
		free = name + "-" + strconv.Itoa(n)
	}
	return free
}

// Violated returns the names of the limits that deny, as RateLimit-Policy has them.
func Violated(d enforce.Decision) []string {
	all := policiesOf(d)
	var names []string
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if !s.Denies() || s.Rule == nil {
			continue
		}
		name := PolicyName(s.Rule, s.Limit)
		if s.Limit != nil && !s.Shadowed {
			name = all[all.index(s)].name
		}
		name = printable(name)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// structured renders the values of RateLimit and RateLimit-Policy.
func structured(d enforce.Decision) (limits, terms string) {
	left := make([]byte, 0, 128)
	all := make([]byte, 0, 128)
	for _, p := range policiesOf(d) {
		name := quoted(p.name)
		if !p.status.Partial {
			left = p.appendLeft(appendItem(left, name))
		}
		all = p.appendTerms(appendItem(all, name))
	}
	return string(left), string(all)
}

// appendItem begins the next item of a list.
func appendItem(list []byte, name string) []byte {
	if len(list) > 0 {
		list = append(list, ", "...)
	}
	return append(list, name...)
}

func appendParameter(item []byte, prefix string, value int64) []byte {
	return strconv.AppendInt(append(item, prefix...), value, 10)
}

// appendLeft appends the parameters of RateLimit: r and t of draft 11, and the same numbers as a and w of draft 12.
// Each draft has clients ignore the parameters of the other. The first pair stays together, because some clients match
// it with a regular expression. Time brings nothing back to a prepaid balance.
func (p policy) appendLeft(item []byte) []byte {
	remaining := int64(p.status.Remaining)
	item = appendParameter(item, ";r=", remaining)
	if p.status.Limit.Prepaid() {
		return appendParameter(item, ";a=", remaining)
	}
	reset := Seconds(until(*p.status))
	item = appendParameter(item, ";t=", reset)
	item = appendParameter(item, ";a=", remaining)
	return appendParameter(item, ";w=", reset)
}

// appendTerms appends the parameters of RateLimit-Policy. A prepaid balance has no window.
func (p policy) appendTerms(item []byte) []byte {
	l := p.status.Limit
	item = appendParameter(item, ";q=", int64(l.RequestsPerUnit))
	if l.Prepaid() {
		return item
	}
	window := cmp.Or(int64(p.status.WindowSeconds), max(1, Seconds(l.Rate.Per.Duration())))
	return appendParameter(item, ";w=", window)
}
