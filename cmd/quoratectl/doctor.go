package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// check is one line of `doctor`. Scripts depend on the JSON names.
type check struct {
	Check  string `json:"check"`
	OK     bool   `json:"ok"`
	Found  string `json:"found"`
	Advice string `json:"advice"` // empty if all is well
}

// result returns a check that is OK if there are no problems. Then good says what was found.
func result(name, good string, problems []string, advice string) check {
	if len(problems) == 0 {
		return check{Check: name, OK: true, Found: good}
	}
	return check{Check: name, Found: strings.Join(problems, "; "), Advice: advice}
}

func (t *tool) doctorCommand() *cobra.Command {
	return &cobra.Command{
		Use: "doctor", Short: "Check a running deployment, and say what is wrong", Args: cobra.NoArgs,
		Long: "Asks all --endpoints, and prints one line for each check. Exit code 1 means that something is wrong.\n" +
			"Of a region's Redis it knows only whether agents reach it, and whether it may evict keys.\n" +
			"The agents' logs and metrics say more.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			all := t.examine(c.Context())
			wrong := slices.ContainsFunc(all, func(c check) bool { return !c.OK })
			answer := struct {
				Healthy bool    `json:"healthy"`
				Checks  []check `json:"checks"`
			}{!wrong, all}
			err := t.print(c, answer, func(w io.Writer) error {
				var rows [][]string
				for _, c := range all {
					if c.OK {
						rows = append(rows, []string{c.Check, "ok", c.Found})
					} else {
						rows = append(rows, []string{c.Check, "WRONG", c.Found + ". " + c.Advice})
					}
				}
				return output.Columns(w, []string{"CHECK", "STATE", "FOUND"}, rows)
			})
			if err == nil && wrong {
				return cli.Answer(cli.No)
			}
			return err
		},
	}
}

// examine makes all checks.
func (t *tool) examine(ctx context.Context) []check {
	s := t.askAll(ctx)
	all := []check{
		result("coordinators", fmt.Sprintf("%s, %s leads", plural(s.Voters, "voter"), s.Leader), s.Problems,
			"Start the missing nodes, or look at their logs"),
		checkTolerance(s), checkVersions(s.Nodes),
	}
	all = append(all, checkZones(s.Nodes)...)
	if s.ClusterVersion > 0 {
		all = append(all, result("cluster", s.describe(), nil, ""))
	}
	regions, err := ask(ctx, t, reads, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	if err != nil {
		all = append(all, result("regions", "", []string{"unknown yet: " + err.Error()}, "Repair the coordinators first"))
	} else {
		// Nothing is wrong with agents that wait for the first rules.
		regions.Refused = slices.DeleteFunc(regions.GetRefused(), func(a *quoratev1.RefusedAgent) bool {
			return slices.ContainsFunc(s.Nodes, func(n node) bool { return n.RulesProblem == a.GetReason() })
		})
		all = append(all, checkRegions(regions.GetRegions()), checkAgents(regions), checkRules(s.Nodes, regions))
		all = append(all, checkEviction(regions.GetRegions())...)
		all = append(all, t.checkStranded(ctx)...)
	}
	all = append(all, checkWebhook(s.Nodes)...)
	return append(all, t.checkTLS(s.Nodes), checkCertificates(time.Now(), t.expiry, s.Nodes, regions.GetCertificates()))
}

func checkTolerance(s clusterStatus) check {
	var problems []string
	if s.FailureTolerance < 1 {
		problems = []string{"no coordinator may fail"}
	}
	return result("failures", fmt.Sprintf("%d more may fail", s.FailureTolerance), problems,
		"Start the missing nodes, or add one: quoratectl cluster add NODE")
}

func checkVersions(nodes []node) check {
	by := map[string][]string{}
	for _, n := range nodes {
		if n.Reachable {
			by[n.Version] = append(by[n.Version], n.Node)
		}
	}
	var found []string
	for _, v := range slices.Sorted(maps.Keys(by)) {
		found = append(found, strings.Join(by[v], ", ")+": "+v)
	}
	if len(by) < 2 {
		return result("versions", strings.Join(found, ""), nil, "")
	}
	return result("versions", "", found, "Finish the upgrade")
}

func checkRegions(regions []*quoratev1.Region) check {
	if len(regions) == 0 {
		return result("regions", "", []string{"there are no regions"}, "Add them: quoratectl regions add NAME")
	}
	var away, unknown []string
	for _, r := range regions {
		switch {
		case r.GetDraining() && r.GetNotDrained() == "":
		case awaitsBooking(r):
			away = append(away, r.GetName()+" is removed, and may have charges that are not booked")
		case r.GetWithoutRedis():
			away = append(away, "agents of "+r.GetName()+" do not reach its Redis")
		case r.GetSession() != 0 && r.GetHeardUs() < 0:
			unknown = append(unknown, r.GetName()+" is unknown yet, because the leader is new")
		case r.GetSession() == 0 || r.GetSilent() || len(r.GetAgents()) == 0:
			away = append(away, r.GetName()+" has no agent that is connected")
		}
	}
	if len(away) == 0 {
		return result("regions", plural(len(regions), "region"), unknown, "Ask again in 15 seconds")
	}
	return result("regions", "", append(away, unknown...), "Look at the logs of its agents, and at its Redis")
}

// checkAgents finds agents that are connected and refused. Agents of a region that are refused for the same reason are
// one problem.
func checkAgents(a *quoratev1.ListRegionsResponse) check {
	connected := 0
	for _, r := range a.GetRegions() {
		connected += len(r.GetAgents())
	}
	var problems []string
	all := a.GetRefused()
	for len(all) > 0 {
		first := all[0]
		var names []string
		all = slices.DeleteFunc(all, func(r *quoratev1.RefusedAgent) bool {
			same := r.GetRegion() == first.GetRegion() && r.GetReason() == first.GetReason()
			if same {
				names = append(names, r.GetAgent())
			}
			return same
		})
		problems = append(problems, fmt.Sprintf("the coordinators refuse %s of region %s: %s", strings.Join(names, ", "), first.GetRegion(), first.GetReason()))
	}
	return result("agents", plural(connected, "agent"), problems, "Stop agents that nobody needs any more")
}

// checkRules finds sources of rules that are not in force, and else regions with old rules. Nodes with the same problem
// are named together.
func checkRules(nodes []node, regions *quoratev1.ListRegionsResponse) check {
	by := map[string][]string{}
	for _, n := range nodes {
		if n.RulesProblem != "" {
			by[n.RulesProblem] = append(by[n.RulesProblem], n.Node)
		}
	}
	if len(by) == 0 {
		return checkConfig(regions)
	}
	var problems []string
	for _, p := range slices.Sorted(maps.Keys(by)) {
		problems = append(problems, strings.Join(by[p], ", ")+": "+strings.ReplaceAll(p, "\n", "; "))
	}
	return result("rules", "", problems, "Correct that; the coordinators read their --rules again by themselves")
}

func checkConfig(a *quoratev1.ListRegionsResponse) check {
	var problems []string
	for _, r := range a.GetRegions() {
		if r.GetConfigConfirmed() != a.GetConfigVersion() && !r.GetWithoutRedis() {
			problems = append(problems, r.GetName()+" has old rules")
		}
	}
	return result("rules", "the same in all regions", problems, "Wait for a minute, then look at the logs of the agents")
}

// checkTLS finds coordinators that others than this machine can reach without TLS.
func (t *tool) checkTLS(nodes []node) check {
	if t.TLS.CA != "" {
		return result("TLS", "on", nil, "")
	}
	addresses := slices.Clone(t.Endpoints)
	for _, n := range nodes {
		if n.LeaderAddress != "" {
			addresses = append(addresses, n.LeaderAddress)
		}
	}
	slices.Sort(addresses)
	var problems []string
	for _, a := range tlsfiles.Exposed(slices.Compact(addresses)...) {
		problems = append(problems, "everybody who reaches "+a+" can change all limits")
	}
	return result("TLS", "off, on this machine only", problems, "Use certificates: quoratectl certs init")
}

// soon is how long before its end a certificate should be renewed, as in the alerts.
const soon = 14 * 24 * time.Hour

// checkCertificates checks those in files of this machine, and those that nodes and agents have shown.
func checkCertificates(now time.Time, files map[string]time.Time, nodes []node, agents []*quoratev1.AgentCertificate) check {
	ends := map[string]time.Time{}
	maps.Copy(ends, files)
	for _, n := range nodes {
		for _, c := range n.certificates {
			ends["the certificate of "+n.Node] = c.NotAfter
		}
	}
	for _, a := range agents {
		ends["the certificate of agent "+a.GetAgent()+" of region "+a.GetRegion()] = time.Unix(a.GetExpiresS(), 0).UTC()
	}
	var problems []string
	for _, name := range slices.Sorted(maps.Keys(ends)) {
		if ends[name].Before(now.Add(soon)) {
			problems = append(problems, name+" expires on "+ends[name].Format(time.DateOnly))
		}
	}
	return result("certificates", plural(len(ends), "certificate"), problems, "Renew it: quoratectl certs issue ROLE/NAME --force")
}
