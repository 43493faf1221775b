package coordinator

import (
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/zonedata"
	"github.com/quorate/quorate/coordinator/rules"
)

// logZoneData says where the node's time zones come from.
func (n *Node) logZoneData() {
	source, unused := zonedata.Source()
	if unused != nil {
		n.log.Warn("the ZONEINFO variable has no effect", "error", unused)
	}
	n.log.Info("time zones", "data", source)
}

// zones returns the node's time zone data, and a digest of each zone that the rules name. Nodes compare these.
func (n *Node) zones() (source string, digests map[string]string) {
	var set *rules.Set
	n.fsm.View(func(l *ledger.Ledger) { set = l.Current().Rules() })
	digests = map[string]string{}
	for _, r := range set.Rules() {
		for i := range r.Limits {
			name := r.Limits[i].TimeZone
			if name == "" || name == "UTC" || digests[name] != "" {
				continue
			}
			digests[name] = "unknown"
			if zone, err := time.LoadLocation(name); err == nil {
				digests[name] = zonedata.Digest(zone, time.Now())
			}
		}
	}
	source, _ = zonedata.Source() // logZoneData has the error
	return source, digests
}
