package world

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// scanPage is small, so that requests, edits and faults fall between the pages of a scan.
const scanPage = 4

// ScanRecords implements agentloop.Store. Like Redis, it can miss a record that is written during the scan.
func (p port) ScanRecords() bucket.RecordScan {
	var last quota.Key
	return func(context.Context) ([]quota.Key, bool, error) {
		if err := p.reach(); err != nil {
			return nil, false, err
		}
		r := p.a.region
		r.w.count("pages of records scanned")
		keys := slices.DeleteFunc(r.store.Keys(), func(k quota.Key) bool { return k <= last })
		if len(keys) <= scanPage {
			return keys, true, nil
		}
		last = keys[scanPage-1]
		return keys[:scanPage], false, nil
	}
}
