package agentbench

import (
	"fmt"
	"io"
	"strconv"
)

const jobLegend = `
A job counts the CPU time of all processes for one request, in microseconds. Servers are the agents, or the peer.
The real job is 6000 a minute and 100,000 a month, in three regions with three coordinators; a rate alone has the same
processes. The peer is one server with one Redis, or has both in each region. Rates on a cluster have one agent and no
coordinator. Visitors are ever new addresses under 10 a minute with local_first, who make three requests each.
Over distance, the round trips between us, eu and ap are 80, 160 and 240 ms, also for Raft. The leader and the central
peer are in us, and all requests come from ap, 160 ms away. A page is eight requests at once from a new address.
Latency is that of the real job under open-loop load, with both limits strict or both local_first. There the
coordinators yield the cores to all other processes (SCHED_IDLE), because no deployment has three on an agent's machine.
A plan is the real job with local_first. Skewed customers follow Zipf's law with exponent 1.1. Their plans are so large
that nobody is denied, while their rate is a strict 6000 a minute, which the busiest exceed.
Jobs that name agents or primaries load one region with one coordinator; a rate has two agents. Their clusters have
12 partitions. The peer has as many servers and primaries.
`

const jobColumns = "\trequests/s\tall us\tservers us\tredis us\tcoordinators us\tRaft entries/s" +
	"\tcalls\tcommands\tp50 ms\tp99 ms\tp99.9 ms\t\n"

// writeJobs draws the rows of the jobs, their ratios, and the rounds that are not clean. w aligns the columns.
func writeJobs(w io.Writer, rows []JobResult) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprint(w, jobLegend)
	for i, x := range rows {
		isFirst := i == 0 || x.Job != rows[i-1].Job
		if x.isIdle() {
			writeIdle(w, x, isFirst)
			continue
		}
		if isFirst {
			fmt.Fprintf(w, "\n%s: %s keys, %d callers\n%s", x.Job, x.countOfKeys(), x.Callers, jobColumns)
		}
		fmt.Fprintf(w, "%s\t%.0f\t%.1f\t%.1f\t%.1f\t%.1f\t%.1f\t%.3f\t%.2f\t%.2f\t%.2f\t%.2f\t%s\n",
			x.System, x.PerSecond, x.AllUS, x.ServersUS, x.RedisUS, x.CoordinatorsUS, x.RaftEntries,
			x.Calls, x.Commands, x.P50MS, x.P99MS, x.P999MS, mark(x.clean()))
	}
	head := "\nCPU for a request, as times that of another system in the same round\n\tmedian\tleast\tmost\t\n"
	for _, x := range rows {
		for _, r := range x.Ratios {
			fmt.Fprintf(w, "%s%s, to %s\t%.2f\t%.2f\t%.2f\t%s\n",
				head, x.Job, r.To, r.Median, r.Least, r.Most, mark(r.Clean))
			head = ""
		}
	}
	writeSummary(w, rows)
	writeWaits(w, rows)
	head = "\n"
	for _, x := range rows {
		for _, remark := range x.remarks() {
			fmt.Fprintf(w, "%s%s, %s: %s\n", head, x.Job, x.System, remark)
			head = ""
		}
	}
}

func writeIdle(w io.Writer, x JobResult, isFirst bool) {
	if isFirst {
		fmt.Fprintf(w, "\n%s\n\tcores\tcalls/s\t\n", x.Job)
	}
	fmt.Fprintf(w, "%s\t%.2f\t%.0f\t\n", x.System, x.IdleCores, x.IdleCalls)
}

func (r JobResult) countOfKeys() string {
	if r.Keys == 0 {
		return "ever new"
	}
	return strconv.Itoa(r.Keys)
}

func mark(clean bool) string {
	if clean {
		return ""
	}
	return "  NOT CLEAN"
}

// remarks returns what a reader must know before they trust the figures.
func (r JobResult) remarks() (all []string) {
	if r.WarmKeys < r.Keys {
		all = append(all, fmt.Sprintf("the warm-up ended after %d of %d keys", r.WarmKeys, r.Keys))
	}
	if share := r.shareOverLimit(); share > 0 {
		all = append(all, fmt.Sprintf("%.0f %% of the requests were over the limit", 100*share))
	}
	for i, round := range r.Rounds {
		if flaws := round.flaws(); flaws != "" {
			const format = "round %d is NOT CLEAN: %s, in %d requests of %.1f us"
			all = append(all, fmt.Sprintf(format, i+1, flaws, round.Requests, round.AllUS))
		}
	}
	return all
}
