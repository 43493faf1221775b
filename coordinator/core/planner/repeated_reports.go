package planner

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// rememberedReports is how many other reports of its region may arrive between a report and its copy.
const rememberedReports = 64

// reportID identifies a report. It has no sequence number, but an agent sends no two with usage at the same time.
type reportID struct {
	agent string
	age   time.Duration
}

// recentReports has a region's last reports with usage, so that each debits the tallies once. See debitSync for why.
// The zero value is empty.
type recentReports struct {
	ids  [rememberedReports]reportID
	next int
}

// takeUsage returns the usage of a report, or nil if that report has arrived before. One without an age is always new.
func (all *recentReports) takeUsage(req quota.SyncRequest) []quota.Usage {
	if len(req.Usage) == 0 || req.Age == 0 {
		return req.Usage
	}
	id := reportID{agent: req.Agent, age: req.Age}
	if slices.Contains(all.ids[:], id) {
		return nil
	}
	all.ids[all.next] = id
	all.next = (all.next + 1) % rememberedReports
	return req.Usage
}
