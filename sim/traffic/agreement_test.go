package traffic

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
)

// People try rules with `explain` and with a replay before they enforce them, so both must say what an agent does. The
// test sends requests to a real agent, asks `explain` before each, writes them to a log, and replays that.

func TestAgentExplainAndReplayAgree(t *testing.T) {
	for _, file := range slices.Concat(sampleFiles(t), guideFiles(t), randomFiles(t), quotaGroupFiles()) {
		t.Run(file.name, func(t *testing.T) {
			t.Parallel()
			set, _, err := rules.ParseNew(file.sources)
			must(t, err)
			for _, domain := range set.Domains() {
				if g := newGateway(set, domain, xxhash.Sum64String(file.name)); len(g.paths) > 0 {
					compareVerdicts(t, file.sources, g)
				}
			}
		})
	}
}

// exchange is a request, and what the agent has done with it.
type exchange struct {
	line line
	at   quota.Micros
	outcome
}

// outcome is the part of a decision that is compared or shown.
type outcome struct {
	isDenied bool
	reasons  []enforce.Reason
	// isForNotWaiting is set if a limit with `cold_start_wait: 0s` has denied because the region had no share of it.
	isForNotWaiting bool
}

func outcomeOf(d enforce.Decision) outcome {
	o := outcome{isDenied: d.Over}
	for _, s := range d.Statuses {
		o.reasons = append(o.reasons, s.Reason)
	}
	isHasty := func(s enforce.Status) bool {
		return s.Over && s.Reason == enforce.LeaseEmpty && s.Limit.ColdStartWait == 0
	}
	o.isForNotWaiting = d.Over && slices.ContainsFunc(slices.Concat(d.Statuses, d.Limits), isHasty)
	return o
}

var shadowMode = regexp.MustCompile(`(shadow_mode"?: *)true`)

func compareVerdicts(t *testing.T, sources []quota.Source, g *gateway) {
	lines := g.lines()
	exchanges := askAgentAndExplain(t, sources, g, lines)

	// A replay enforces shadow rules, because it is there to try them.
	enforced := slices.Clone(sources)
	for i := range enforced {
		enforced[i].Text = shadowMode.ReplaceAllString(enforced[i].Text, "${1}false")
	}
	if !slices.Equal(enforced, sources) {
		exchanges = askAgentAndExplain(t, enforced, g, lines)
	}

	log, mapped := g.log(exchanges)
	dir := write(t, map[string]string{"us.csv": log, "eu.csv": ""})
	replayed := map[quota.Micros]outcome{}
	o := Options{Rules: sources, Domain: g.domain, Map: mapped, Inputs: []Input{{"us", dir + "/us.csv"}}, nearby: true}
	o.decided = func(at quota.Micros, d enforce.Decision) { replayed[at] = outcomeOf(d) }
	_, err := Play(t.Context(), o)
	must(t, err)
	for i, x := range exchanges {
		have, ok := replayed[x.at]
		if ok && have.isDenied == x.isDenied {
			continue
		}
		if have.isForNotWaiting || x.isForNotWaiting {
			// Such a request passes only if the region still has its share from an earlier one. The leader takes idle
			// shares back in its own rhythm, which no log records. From here on, the counts differ.
			t.Logf("the comparison ends at request %d of %d, which may not wait for a share", i, len(exchanges))
			break
		}
		for _, y := range exchanges[:i+1] {
			t.Log(y.at.Duration()%time.Hour, y.line.values, y.outcome, replayed[y.at])
		}
		t.Fatalf("request %d: the agent answers %+v, the replay %+v\n%s", i, x.outcome, have, sources)
	}

	// With a second region, the replay edits the rules in one more way.
	o.Inputs = append(o.Inputs, Input{"eu", dir + "/eu.csv"})
	o.all = true
	o.nearby = false
	o.decided = nil
	r, err := Play(t.Context(), o)
	must(t, err)
	if len(r.Compared) != 3 {
		t.Errorf("in two regions: %q", r.Warnings)
	}
}

// askAgentAndExplain sends the lines to a new cluster, and compares its two verdicts on each.
func askAgentAndExplain(t *testing.T, sources []quota.Source, g *gateway, lines []line) (all []exchange) {
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(2 * time.Minute) }) // the clock stops with the test, so let timeouts fire first
		c := startCluster(t, sources)
		next := time.Now().Truncate(time.Minute).Add(time.Minute + 10*time.Millisecond)
		for i, l := range lines {
			next = next.Add(l.pause)
			time.Sleep(time.Until(next))
			sentence, isExplainedAsDenied := c.explain(g.request(l))
			at := unixNow()
			d, err := c.agent.Decide(t.Context(), g.request(l))
			must(t, err)
			switch {
			case d.Over == isExplainedAsDenied:
			case d.Waited && !d.Over: // a dry run never asks the leader, who can have the missing fraction of a token
				t.Logf("request %d was admitted after a wait, but explain said: %s", i, sentence)
			default:
				t.Fatalf("request %d, %v: the agent answers %+v, but %v before, explain said: %s\n%s", i, l.values,
					outcomeOf(d), time.Since(next), sentence, sources)
			}
			all = append(all, exchange{l, at, outcomeOf(d)})
			if d.Waited && l.pause < step { // a replay does not wait for an answer before its next request
				next = next.Add(step)
			}
		}
	})
	return all
}

// step is the usual time between two requests. A request that waits for a lease is decided a few milliseconds later,
// and not at the same moment by the agent as by the replay. With this step, limits of 1, 2, 3 or 6 a minute refill at
// least 90 ms away from any request. It is also longer than a ban takes to begin.
const step = 2300 * time.Millisecond

// line is a request as a log has it.
type line struct {
	values map[string]string
	pause  time.Duration // before it
}

// gateway makes requests for the rules of a domain. It sends each list of keys that a rule has, if it has their values.
type gateway struct {
	domain string
	rules  []*rules.Rule
	paths  [][]string // the lists of keys
	keys   []string
	rand   *rand.Rand
}

func newGateway(set *rules.Set, domain string, seed uint64) *gateway {
	g := &gateway{domain: domain, rand: rand.New(rand.NewPCG(seed, 1))}
	for _, r := range set.Rules() {
		if r.Domain != domain {
			continue
		}
		g.rules = append(g.rules, r)
		var path []string
		for _, e := range r.Path() {
			path = append(path, e.Key)
		}
		if !slices.ContainsFunc(g.paths, func(p []string) bool { return slices.Equal(p, path) }) {
			g.paths = append(g.paths, path)
		}
		g.keys = append(g.keys, path...)
	}
	slices.Sort(g.keys)
	g.keys = slices.Compact(g.keys)
	return g
}

// lines returns a mix of requests by a few clients, and then for each larger limit a client who exceeds it.
func (g *gateway) lines() (all []line) {
	const largest = 320
	for range min(90, 15*len(g.rules)) {
		values := map[string]string{}
		for range 1 + g.rand.IntN(3) {
			g.fill(values, g.rules[g.rand.IntN(len(g.rules))], 1+g.rand.IntN(5)/2)
		}
		if g.rand.IntN(8) == 0 { // perhaps no rule has this value
			key := g.keys[g.rand.IntN(len(g.keys))]
			values[key] = valueFor(rules.Entry{Key: key}, 9)
		}
		all = append(all, line{values, step})
	}
	for i, r := range g.rules {
		values := map[string]string{}
		g.fill(values, r, 10+i)
		for _, l := range r.Limits {
			if hits := int(l.Burst/quota.Token) * int(max(1, l.HitsPerRequest)); hits > 12 && hits <= largest {
				all = append(all, line{values, step})
				all = append(all, slices.Repeat([]line{{values, 130 * time.Microsecond}}, hits+2)...)
				break
			}
		}
	}
	return slices.DeleteFunc(all, func(l line) bool { return len(g.request(l).Descriptors) == 0 })
}

// fill sets values that match a rule.
func (g *gateway) fill(values map[string]string, r *rules.Rule, client int) {
	for _, e := range r.Path() {
		values[e.Key] = valueFor(e, client)
	}
}

// forms has the keys whose values a gateway takes from sources.
var forms = map[string]normal.Form{
	"remote_address": normal.Address, "ip": normal.Address, "client_ip": normal.Address, "address": normal.Address,
	"path": normal.Path, "host": normal.Host,
}

// valueFor returns a client's value for a step of a rule's path.
func valueFor(e rules.Entry, client int) string {
	if network, err := netip.ParsePrefix(strings.TrimPrefix(e.Value, "*@")); err == nil {
		address := network.Addr()
		for i := 0; i < client && network.Contains(address.Next()); i++ {
			address = address.Next()
		}
		return address.String()
	}
	switch {
	case e.Value != "":
		return strings.ReplaceAll(e.Value, "*", fmt.Sprint("x", client))
	case forms[e.Key] == normal.Address && client%3 == 0:
		return fmt.Sprintf("2001:db8:%d::1", client)
	case forms[e.Key] == normal.Address:
		return fmt.Sprint("198.18.0.", client)
	case forms[e.Key] == normal.Path:
		return fmt.Sprint("/page", client)
	}
	return []string{"ann", "Ann", "bob"}[client%3] + strings.Repeat("y", client/4)
}

// countsAnonymous reports whether the rules are like those of the gateway samples. Then no log has that key.
func (g *gateway) countsAnonymous() bool {
	return slices.Contains(g.keys, "anonymous") && slices.Contains(g.keys, "user")
}

func (g *gateway) request(l line) enforce.Request {
	req := enforce.Request{Domain: g.domain}
	for _, path := range g.paths {
		var d enforce.Descriptor
		for _, key := range path {
			value := l.values[key]
			if key == "anonymous" && g.countsAnonymous() {
				value = map[bool]string{true: "true"}[l.values["user"] == ""]
			}
			if form := forms[key]; form != 0 && value != "" {
				d.Sources = append(d.Sources, rules.Source{Key: key, Form: form.For(value)})
				value = form.Of(value, normal.IPv6Bits)
			}
			d.Entries = append(d.Entries, rules.Entry{Key: key, Value: value})
		}
		if !slices.ContainsFunc(d.Entries, func(e rules.Entry) bool { return e.Value == "" }) {
			req.Descriptors = append(req.Descriptors, d)
		}
	}
	return req
}

// log returns the requests as CSV, and the Options.Map for it.
func (g *gateway) log(all []exchange) (text string, mapped []string) {
	isImplied := func(key string) bool { return key == "anonymous" && g.countsAnonymous() }
	keys := slices.DeleteFunc(slices.Clone(g.keys), isImplied)
	rows := [][]string{{"time"}}
	for i, key := range keys {
		rows[0] = append(rows[0], fmt.Sprint("field", i))
		mapped = append(mapped, fmt.Sprint(key, "=field", i))
	}
	for _, x := range all {
		row := []string{time.UnixMicro(int64(x.at)).UTC().Format("2006-01-02T15:04:05.000000Z")}
		for _, key := range keys {
			row = append(row, x.line.values[key])
		}
		rows = append(rows, row)
	}
	var b strings.Builder
	_ = csv.NewWriter(&b).WriteAll(rows) // a Builder does not fail
	return b.String(), mapped
}
