package rpc

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// extendOnly prevents an edit from shortening blocks or replacing their reasons, and warns about blocks that keep a
// different expiry. Before quota.FailoverVersion the ledger can only replace a whole block, so such keys are skipped.
func (e *blocksEdit) extendOnly() {
	e.op.ExtendOnly = extendsBlocks(e.version)
	var add, later, earlier []quota.Key
	for _, k := range e.op.Add {
		existing, isBlocked := e.before.Get(k, e.op.Now)
		switch {
		case isBlocked && existing.Outlasts(e.op.Until):
			later = append(later, k)
		case !isBlocked, e.op.ExtendOnly, existing.Origin.Message == e.op.Origin.Message:
			add = append(add, k)
		case existing.Until != e.op.Until:
			earlier = append(earlier, k)
		}
	}
	e.op.Add = add
	e.warnOfKeys("these keys are already blocked for longer, and are unchanged", later)
	e.warnOfKeys("these keys are blocked for another reason, and keep their earlier expiry; "+
		"a list can extend them after `quoratectl cluster upgrade`", earlier)
}

// warnOfKeys adds a warning that lists the first few keys, if there are any.
func (e *blocksEdit) warnOfKeys(warning string, keys []quota.Key) {
	if len(keys) == 0 {
		return
	}
	slices.Sort(keys)
	e.resp.Warnings = append(e.resp.Warnings, warning+": "+firstKeys(slices.Compact(keys)))
}

// firstKeys lists the first few keys, followed by the number of the rest.
func firstKeys(keys []quota.Key) string {
	var names []string
	for _, k := range keys[:min(len(keys), loggedBlocks)] {
		names = append(names, oneLine(nameOf(k).GetDescriptor_()))
	}
	if more := len(keys) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, "; ")
}
