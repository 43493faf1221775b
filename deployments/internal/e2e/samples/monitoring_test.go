//go:build promtool

package samples

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Region us gets the traffic of strictRules, and eu that of localFirstRules.
const (
	strictRules = `
domain: shop
descriptors:
  - {key: user, rate_limit: {unit: second, requests_per_unit: 1000}}
  - {key: closed, rate_limit: {unit: second, requests_per_unit: 0}}
  - {key: batch, rate_limit: {unit: hour, requests_per_unit: 100}}
  - {key: page, rate_limit: {unit: hour, requests_per_unit: 6}}
`
	localFirstRules = `
domain: shop/eu
enforcement: local_first
descriptors:
  - key: plan
    rate_limit: {unit: month, requests_per_unit: 1000000, quota: {algorithm: fixed_window, enforcement: local_first}}
  - {key: trial, shadow_mode: true, rate_limit: {unit: hour, requests_per_unit: 1}}
`
)

const unavailable = "Unavailable components"

// monitored is a cluster of three coordinators and three agents, and the Prometheus that watches it.
type monitored struct {
	*harness.Cluster
	us1, us2, eu *harness.Agent
	euRedis      *redistest.Server
	prometheus   prometheus
	dashboard    dashboard
}

func startMonitored(t *testing.T) *monitored {
	t.Helper()
	m := &monitored{prometheus: startPrometheus(t), dashboard: loadDashboard(t), euRedis: redistest.Run(t)}
	m.Cluster = harness.StartCoordinators(t, harness.Config{
		Nodes: 3, Regions: []string{"us", "eu"}, Rules: []string{strictRules, localFirstRules},
	})
	usRedis := redistest.Run(t)
	m.us1 = m.StartAgent(t, "us-1", usRedis.URL(), m.Endpoints, harness.PatientRedis)
	m.us2 = m.StartAgent(t, "us-2", usRedis.URL(), m.Endpoints, harness.PatientRedis)
	m.eu = m.StartAgent(t, "eu-1", m.euRedis.URL(), m.Endpoints, harness.PatientRedis)
	for _, a := range []*harness.Agent{m.us1, m.us2, m.eu} {
		harness.AwaitReady(t, a.URL())
	}
	return m
}

func (m *monitored) sendTraffic(t *testing.T) {
	t.Helper()
	if m.us1.Running() {
		m.us1.Check(t, "domain=shop&user=ann")
		m.us1.Check(t, "domain=shop&closed=ann")
	}
	if m.eu.Running() {
		m.eu.Check(t, "domain=shop/eu&plan=bob")
		m.eu.Check(t, "domain=shop/eu&trial=bob")
	}
}

// summaries has a part of the summary of each active alert, by name.
type summaries map[string]string

// incidentalAlerts depend on the machine, on earlier steps, or on the moment at which Redis is killed.
var incidentalAlerts = []string{"QuorateDiskNearlyFull", "QuorateManyLeaderChanges", "QuorateChargesInDoubt"}

func (want summaries) compare(active map[string][]string) error {
	for _, name := range incidentalAlerts {
		delete(active, name)
	}
	contains := func(have []string, part string) bool { return strings.Contains(strings.Join(have, "\n"), part) }
	if !maps.EqualFunc(active, want, contains) {
		return fmt.Errorf("have the alerts %q, want %q", active, want)
	}
	for name, have := range active {
		if name != "QuorateRegionCutOff" && contains(have, "--force") {
			return fmt.Errorf("%s advises a forced removal: %q", name, have)
		}
	}
	return nil
}

// await sends traffic until the dashboard and the alerts are as expected, and returns all that the dashboard shows.
func (m *monitored) await(
	t *testing.T, state string, selected selection, want panels, wantAlerts summaries,
) (shown map[string]map[string]float64) {
	t.Helper()
	harness.Await(t, state, func() error {
		m.sendTraffic(t)
		time.Sleep(time.Second) // nothing changes between two scrapes
		active, err := m.prometheus.activeAlerts()
		if err != nil {
			return err
		}
		shown, err = m.dashboard.read(m.prometheus, selected)
		if err != nil {
			return err
		}
		return errors.Join(want.compare(shown), wantAlerts.compare(active))
	})
	return shown
}

// onlyDown returns the panel of unavailable components with 0 for all but the given ones.
func onlyDown(down values) values {
	all := values{
		"processes down": 0, "processes not ready": 0, "no leader": 0, "unreachable coordinators": 0,
		"silent regions": 0, "regions without Redis": 0, "regions without metrics": 0,
		"agents without a leader": 0, "agents without Redis": 0,
	}
	maps.Copy(all, down)
	return all
}

// blank returns a dashboard that has no data, except for the unavailable components.
func (m *monitored) blank(down values) panels {
	want := panels{unavailable: down}
	for _, panel := range m.dashboard.Panels {
		if panel.Type == "timeseries" {
			want[panel.Title] = nil
		}
	}
	return want
}

var (
	latency        = values{"p50": positive, "p99": positive}
	allAdmitted    = values{"admitted": positive, "denied": 0, "shed": 0, "failed": 0}
	someAreDenied  = values{"admitted": positive, "denied": positive, "shed": 0, "failed": 0}
	nothingToCount = values{"all": 0}
)

// Every query and alert runs in a real Prometheus, while a cluster fails step by step. An alert counts as soon as it is
// pending; TestPromtoolAlertsFire covers the durations.
func TestPrometheusShowsTheStateOfACluster(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	m.await(t, "nothing is scraped", nil,
		m.blank(values{"no leader": 1, "regions without metrics": 1}), summaries{"QuorateNoLeader": "no leader"})

	var coordinators []string
	for _, c := range m.Coordinators {
		coordinators = append(coordinators, c.AdminAddr)
	}
	m.Ctl(t, "cluster", "backup", m.Dir+"/backup")
	m.prometheus.scrape(t, "coordinators", coordinators)
	m.prometheus.scrape(t, "agents", []string{m.us1.AdminAddr, m.us2.AdminAddr})
	m.await(t, "eu is not scraped", selection{"region": "eu"},
		panels{unavailable: onlyDown(values{"regions without metrics": 1}), "Requests": nil}, nil)

	m.prometheus.scrape(t, "agents", []string{m.us1.AdminAddr, m.us2.AdminAddr, m.eu.AdminAddr})
	m.checkHealthy(t)
	m.checkSelections(t)
	m.checkRemoteCharges(t)

	m.us2.Kill(t)
	m.await(t, "an agent is down", nil,
		panels{unavailable: onlyDown(values{"processes down": 1}), "Requests": someAreDenied},
		summaries{"QuorateProcessDown": m.us2.AdminAddr})
	m.us2.Start(t)

	harness.Must(t, m.euRedis.Kill())
	shown := m.await(t, "a Redis is down", selection{"region": "eu"}, panels{
		unavailable: onlyDown(values{"regions without Redis": 1, "agents without Redis": 1}),
		"Requests":  allAdmitted, "Redis latency": nil, "Redis memory": nil,
	}, summaries{"QuorateRegionWithoutRedis": "region eu", "QuorateRedisAway": m.eu.AdminAddr})
	if have := shown["Redis errors"]; slices.Max(slices.Collect(maps.Values(have))) == 0 {
		t.Errorf("without Redis, have the errors %v", have)
	}

	m.eu.Kill(t)
	m.await(t, "a region is silent", selection{"region": "eu"}, panels{
		unavailable: onlyDown(values{"processes down": 1, "silent regions": 1, "regions without metrics": 1}),
		"Requests":  nil, "Denials by rule": nil,
	}, summaries{
		"QuorateRegionCutOff": "stop all its agents, and only then run `quoratectl regions rm eu --force`",
		"QuorateProcessDown":  m.eu.AdminAddr,
	})

	m.us1.Kill(t)
	m.us2.Kill(t)
	for _, c := range m.Coordinators {
		c.Kill(t)
	}
	m.await(t, "everything is down", nil,
		m.blank(values{"processes down": 6, "no leader": 1, "regions without metrics": 1}),
		summaries{"QuorateNoLeader": "no leader", "QuorateProcessDown": coordinators[0]})
}

func (m *monitored) checkHealthy(t *testing.T) {
	t.Helper()
	m.us1.Check(t, "domain=shop&batch=ann&hits=60") // needs a lease, so that the leader watches its headroom
	cpu := values{}
	for _, c := range m.Coordinators {
		cpu[c.AdminAddr] = positive
	}
	m.await(t, "the cluster is healthy", nil, panels{
		unavailable:                        onlyDown(nil),
		"Requests":                         someAreDenied,
		"Decision latency":                 latency,
		"Shadow denials by rule":           {"shop%2Feu/trial": positive},
		"Unbounded admissions (fail open)": nothingToCount,
		"Minimum headroom":                 {"tokens left": positive},
		"Usage reports":                    {"ok": positive, "failed": 0},
		"Billing errors":                   {"charges in doubt": 0, "shed costs": 0, "dropped settlements": 0},
		"Budget accounts":                  {"accounts": 1, "customer records": 0, "stranded records": 0},
		"Redis latency":                    latency,
		"Redis errors":                     nothingToCount,
		"Redis memory":                     {"us": 0, "eu": 0},
		"Raft voters":                      {"voters": 3, "answering": 3, "may still fail": 1},
		"Raft commit latency (p99)":        {"p99": positive},
		"Coordinator CPU usage":            cpu,
	}, nil)
}

// checkRemoteCharges sends new clients to us. Each empties its share, so that its next request is charged remotely.
func (m *monitored) checkRemoteCharges(t *testing.T) {
	t.Helper()
	clients := 0
	harness.Await(t, "the dashboard shows remote charges", func() error {
		clients++
		m.us1.Check(t, fmt.Sprint("domain=shop&hits=2&page=", clients))
		m.us1.Check(t, fmt.Sprint("domain=shop&hits=2&page=", clients))
		time.Sleep(time.Second)
		shown, err := m.dashboard.read(m.prometheus, selection{"region": "us"})
		if err != nil {
			return err
		}
		waited := shown["Requests that waited"]["waited"]
		charges := shown["Remote charges"]
		if waited <= 0 || waited >= 1 || charges["paid"] == 0 || charges["paid_for_other"] > 0 {
			return fmt.Errorf("a share of %v has waited, with the charges %v", waited, charges)
		}
		return panels{"Lost payments": {"lost": 0, "unanswered": 0}}.compare(shown)
	})
}

func (m *monitored) checkSelections(t *testing.T) {
	t.Helper()
	for name, want := range map[string][]string{"region": {"eu", "us"}, "domain": {"shop", "shop%2Feu"}} {
		if have := m.dashboard.options(t, m.prometheus, name); !slices.Equal(have, want) {
			t.Errorf("the variable %s offers %q, want %q", name, have, want)
		}
	}
	m.await(t, "the region with strict limits is selected", selection{"region": "us"}, panels{
		"Requests": someAreDenied, "Decision latency": latency, "Shadow denials by rule": nothingToCount,
	}, nil)
	m.await(t, "the region with local-first limits is selected", selection{"region": "eu"}, panels{
		"Requests": allAdmitted, "Decision latency": latency, "Denials by rule": nothingToCount,
	}, nil)
	m.await(t, "a domain is selected", selection{"domain": "shop"}, panels{
		"Within the limit, by rule": {"shop/user": positive},
		"Denials by rule":           {"shop/closed": positive},
		"Shadow denials by rule":    nothingToCount,
		"Possible wrong denials":    nothingToCount,
	}, nil)
}
