//go:build upgrade

package upgrade

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live"
)

var freeze = flag.String("freeze", "", "write the frozen samples of this released commit")

// These limits are slow, so that what is left does not depend on how fast the story is played. They are shorter than a
// day, so they are rates, with leases.
const frozenRules = `domain: shop
descriptors:
  - {key: bucket, rate_limit: &slow {unit: hour, requests_per_unit: 1, quota: {burst: 1000}}}
  - key: window
    rate_limit: {unit: hour, unit_multiplier: 12, requests_per_unit: 1000, quota: {algorithm: fixed_window}}
  - key: sliding
    rate_limit: {unit: hour, unit_multiplier: 12, requests_per_unit: 1000, quota: {algorithm: sliding_window_log}}
  - {key: token, hash_value: true, rate_limit: *slow}
  - {key: path, value: "/img/*", share_threshold: true, rate_limit: *slow}
  - {key: model, rate_limit: {unit: hour, requests_per_unit: 1, quota: {burst: 1000, max_debt: 500}}}
  - {key: plan, allow_override: true, rate_limit: *slow}
  - {key: brief, rate_limit: {unit: second, requests_per_unit: 100}}
  - {key: busy, rate_limit: {unit: second, requests_per_unit: 10000, quota: {burst: 100000000}}}
`

// story is a cluster of a release, with one coordinator. Region eu has a redis-server, and us a Redis Cluster.
type story struct {
	cluster
	release binaries
	out     string              // the directory that becomes the archive
	agents  map[string]string   // their HTTP addresses, by region
	kills   []func()            // of the agents
	left    map[string]int64    // of rates, by key=value
	payers  map[string]*account // of budgets, by key=value
	conn    *grpc.ClientConn    // to the coordinator
	dayEnds time.Time           // when the first period of the rule daily ends
	edited  string              // the present limit of the rule edited
	more    string              // rules that the story has added
}

// TestFreeze writes the archive of a release: see the package comment.
func TestFreeze(t *testing.T) {
	if *freeze == "" {
		t.Skip("it writes the samples of a release, with -freeze COMMIT")
	}
	archive := filepath.Join("testdata", *freeze+".zip")
	if _, err := os.Stat(archive); err == nil {
		t.Fatalf("%s exists, and is never written again", archive)
	}
	s := &story{release: released(t, *freeze), out: t.TempDir(), agents: map[string]string{}, left: map[string]int64{}}
	s.payers = map[string]*account{}
	s.edited = limitAtFirst
	s.cluster = startCluster(t, live.Options{
		Binaries: string(s.release), Coordinators: 1,
		Regions: []live.RegionSpec{{Name: "eu", Store: live.StoreNone}, {Name: "us", Store: live.StoreNone}},
	})
	s.conn = dial(t, s.Coordinator(0))
	single, parted := redistest.Run(t), redistest.RunCluster(t, 3, false)
	s.found(t, map[string]string{"eu": single.URL(), "us": parted.URL() + frozenPartitions})

	s.closingCustomers(t)
	s.keepCounters(t, map[string]*redistest.Server{"eu": single, "us": parted.Nodes[0]})
	s.firstCustomers(t)
	s.firstPayers(t)
	s.invoices(t, "")
	s.editLimit(t, limitRenamed, 0)
	s.removeAndAddARate(t)
	s.logInWithTwoSpellings(t)
	s.refundTooMuch(t, "customer=waiting")
	s.localFirstPayers(t)
	s.loggedPayer(t)
	s.reserveAndCancel(t, "eu")
	s.finalCosts(t, "ann")
	s.addAndRemoveAnOverride(t)
	s.resetARule(t)
	s.chargeRemotely(t, "ann")
	s.importAPlan(t, "acme")
	s.openHolds(t, "")
	s.closeWithOverage(t, "pro=ann")
	s.shareABillingDate(t, "ann")
	s.exceedNarrowSums(t, "ann")
	s.changePlans(t, "globex")
	s.extendABlock(t)
	s.hammer(t, "eu", "scraper")
	s.keepCoordinator(t, "log")
	must(t, s.ReplaceCoordinator(t.Context(), s.Coordinator(0), string(s.release)))

	s.awaitSnapshot(t)
	s.laterCustomers(t)
	s.laterPayers(t)
	s.invoices(t, "-later")
	s.editLimit(t, limitLowered, 200)
	s.refundTooMuch(t, "customer=waiting-later")
	s.hammer(t, "us", "crawler")
	s.reserveAndCancel(t, "us")
	s.finalCosts(t, "later")
	s.chargeRemotely(t, "later")
	s.importAPlan(t, "later")
	s.openHolds(t, "-later")
	s.closeWithOverage(t, "pro=later")
	s.shareABillingDate(t, "later")
	s.exceedNarrowSums(t, "later")
	s.changePlans(t, "globex-later")
	s.rareRecords(t)
	s.awaitBooks(t)
	err := s.ctl(t, s.release, "cluster", "backup", filepath.Join(s.out, "backup.json"))
	must(t, err)
	last := s.keepCoordinator(t, "snapshot")
	inEU := s.spendAlone(t, "eu", last.Books)
	inUS := s.spendAlone(t, "us", last.Books)
	inUS.Query = frozenPartitions
	for range reservationsPerChunk {
		s.reserveAndCancel(t, "eu")
		s.reserveAndCancel(t, "us")
	}
	for _, kill := range s.kills {
		kill()
	}
	s.keep(t, "redis/single.json", dump(t, inEU, last, single))
	s.keep(t, "redis/cluster.json", dump(t, inUS, last, parted.Nodes...))

	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	must(t, errors.Join(w.AddFS(os.DirFS(s.out)), w.Close(), os.MkdirAll("testdata", 0o750)))
	must(t, os.WriteFile(archive, packed.Bytes(), 0o600))
	fmt.Printf("%q: \"%x\",\n", *freeze, sha256.Sum256(packed.Bytes()))
}

// spendAlone plays what happens in a region after the coordinator's end, and begins the region's sample.
func (s *story) spendAlone(t *testing.T, region string, b *books) redisSample {
	t.Helper()
	return redisSample{Region: region, Budgets: s.spendUnbooked(t, region, b), Customers: s.spendWithoutLeases(t, region)}
}

// found changes the regions, applies the rules and starts an agent in each region.
func (s *story) found(t *testing.T, stores map[string]string) {
	t.Helper()
	operate(t, s.admin().AddRegion, &quoratev1.AddRegionRequest{Name: "eu", Weight: 2})
	operate(t, s.admin().AddRegion, &quoratev1.AddRegionRequest{Name: "ap", Weight: 1})
	operate(t, s.admin().DrainRegion, &quoratev1.DrainRegionRequest{Name: "ap"})
	operate(t, s.admin().RemoveRegion, &quoratev1.RemoveRegionRequest{Name: "ap", Force: true})
	for region, url := range stores {
		s.kills = append(s.kills, s.startRegion(t, region, url))
	}
	s.loseARegion(t)
	s.dayEnds = time.Now().UTC().Add(90 * time.Second).Truncate(time.Minute)
	s.applyRules(t)
	s.awaitRegions(t)
}

// startRegion starts the only agent of a region.
func (s *story) startRegion(t *testing.T, region, redis string) (kill func()) {
	t.Helper()
	token := filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(token, []byte(clientToken), 0o600))
	s.agents[region] = harness.Address(t)
	return s.startAgent(t, s.release, region+"-1",
		"--region", region, "--redis", redis, "--http-addr", s.agents[region], "--client-token-file", token)
}

func (s *story) firstCustomers(t *testing.T) {
	t.Helper()
	for _, key := range []string{"bucket", "window", "sliding"} {
		s.spend(t, "eu", key+"=small", 7) // within the standing shares
		s.spend(t, "us", key+"=small", 5)
		s.spend(t, "eu", key+"=large", 400, 150, 150) // on leases
		s.spend(t, "us", key+"=large", 40)
		s.spend(t, "us", key+"=west", 300, 200)
	}
	for _, region := range []string{"eu", "us"} {
		s.spend(t, region, "token=secret", 11)
		s.spend(t, region, "path=/img/logo.png", 13)
		s.spend(t, region, "bucket=forgiven", 100)
	}
	s.spend(t, "eu", "window=done", 1000)
	// The leases of a key by the second are released when its requests have ended.
	harness.Await(t, "a request is admitted", func() error {
		return s.try(t, "eu", "/v1/check?domain=shop&brief=ann&hits=90", "", http.StatusOK)
	})
	operate(t, s.admin().ResetLimit, &quoratev1.ResetLimitRequest{Key: keyName("bucket=forgiven"), Reason: "their client looped"})
	s.left["bucket=forgiven"] = 1000
	s.setLimit(t, "window=sale", 3000)
	s.setLimit(t, "window=mistake", 2000)
	operate(t, s.admin().RemoveLimit, &quoratev1.RemoveLimitRequest{Key: keyName("window=mistake")})
	delete(s.left, "window=mistake")
	s.more = "  - {key: health, rate_limit: {unlimited: true}}\n"
	s.applyRules(t)
	s.awaitRegions(t)
	s.spend(t, "eu", "bucket=forgiven", 3)
	s.spend(t, "us", "window=sale", 1200)
}

// laterCustomers makes the entries that follow the snapshot.
func (s *story) laterCustomers(t *testing.T) {
	t.Helper()
	s.setLimit(t, "window=trial", 200)
	s.awaitRegions(t)
	s.spend(t, "eu", "window=trial", 60)
	for _, key := range []string{"bucket", "window", "sliding"} {
		s.spend(t, "eu", key+"=late", 700)
		s.spend(t, "us", key+"=later", 600)
	}
}

// rareRecords makes the kinds of records that ordinary requests do not leave.
func (s *story) rareRecords(t *testing.T) {
	t.Helper()
	for region := range s.agents {
		s.spend(t, region, "bucket=refunded", 50)
		s.call(t, region, "/v1/settle?domain=shop&bucket=refunded&estimate=50&actual=20", "", http.StatusOK)
		s.left["bucket=refunded"] += 30
		s.call(t, region, "/v1/check?domain=shop&plan=gold&override=100/hour&hits=9", "", http.StatusOK)
		s.call(t, region, "/v1/check?domain=shop&plan=gold&override=5000/month&hits=9", "", http.StatusOK)
		s.call(t, region, "/v1/settle?domain=shop&model="+region+"&estimate=0&actual=1200", "", http.StatusOK) // a debt
	}
	// In a cluster, a request that one partition denies gets back what another one has charged.
	s.spend(t, "us", "bucket=undone", 20)
	s.call(t, "us", "/json", `{"domain": "shop", "hitsAddend": 5, "descriptors": [
		{"entries": [{"key": "bucket", "value": "undone"}]}, {"entries": [{"key": "window", "value": "done"}]}]}`, http.StatusTooManyRequests)
	// A busy key is prefetched. The large cost keeps its record for many minutes.
	s.call(t, "eu", "/v1/check?domain=shop&busy=all&hits=10000000", "", http.StatusOK)
	for range 2000 {
		s.call(t, "eu", "/v1/check?domain=shop&busy=all", "", http.StatusOK)
	}
}

func (s *story) admin() quoratev1.AdminClient { return s.Coordinator(0).Admin() }

// operate makes a change. quoratectl would put the names of this machine and its user into the samples.
func operate[Q, A any](t *testing.T, call func(context.Context, Q, ...grpc.CallOption) (A, error), request Q) {
	t.Helper()
	_, err := call(metadata.AppendToOutgoingContext(t.Context(), quoratev1.UserHeader, "operator"), request)
	must(t, err)
}

func keyName(who string) *quoratev1.KeyName {
	key, value, _ := strings.Cut(who, "=")
	return &quoratev1.KeyName{Domain: "shop", Entries: []*quoratev1.Entry{{Key: key, Value: value}}}
}

// setLimit gives a new customer another limit of the rule window for three days.
func (s *story) setLimit(t *testing.T, who string, requests int64) {
	t.Helper()
	operate(t, s.admin().SetLimit, &quoratev1.SetLimitRequest{
		Key: keyName(who), Limit: fmt.Sprint(requests, "/12hours"), ForS: 3 * 86400, Reason: "a campaign",
	})
	s.left[who] = requests
}

// applyRules applies the rules of the story.
func (s *story) applyRules(t *testing.T) {
	t.Helper()
	text := frozenRules + fmt.Sprintf(frozenBudgets, s.dayEnds.Format("15:04"))
	text += fmt.Sprintf(frozenInvoices, s.edited) + frozenEnforcement + frozenFailover + frozenResilience
	text += frozenFleet + frozenTeams + frozenStrictLimits + frozenPlans + frozenServing + frozenDefaults
	text += frozenSettlement + s.more
	operate(t, s.admin().ApplyRules, &quoratev1.ApplyRulesRequest{
		Sources: []*quoratev1.Source{
			{Name: "shop.yaml", Text: text},
			{Name: "vault.yaml", Text: frozenStrict},
			{Name: "saas.yaml", Text: frozenOverrides},
		},
	})
}

// awaitRegions waits until all regions decide by the newest configuration.
func (s *story) awaitRegions(t *testing.T) {
	t.Helper()
	harness.Await(t, "all regions have the configuration", func() error {
		answer, err := s.admin().ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		for _, r := range answer.GetRegions() {
			if !r.GetRemoved() && (len(r.GetAgents()) == 0 || r.GetConfigConfirmed() != answer.GetConfigVersion()) {
				return fmt.Errorf("have %v", r)
			}
		}
		return err
	})
}

const clientToken = "the-token-of-the-story"

// try sends a request to the agent of a region.
func (s *story) try(t *testing.T, region, path, body string, want int) error {
	t.Helper()
	_, err := s.send(t, region, path, body, want)
	return err
}

// send is try, and returns the body of the answer.
func (s *story) send(t *testing.T, region, path, body string, want int) ([]byte, error) {
	t.Helper()
	method := http.MethodPost
	if strings.HasPrefix(path, "/v1/check?") {
		method = http.MethodGet
	}
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+s.agents[region]+path, strings.NewReader(body))
	must(t, err)
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	req.Header.Set("Authorization", "Bearer "+clientToken)
	resp, err := http.DefaultClient.Do(req)
	must(t, err)
	text, err := io.ReadAll(resp.Body)
	must(t, errors.Join(err, resp.Body.Close()))
	if resp.StatusCode != want {
		return nil, fmt.Errorf("%s in %s: %s: %s", path, region, resp.Status, text)
	}
	return text, nil
}

func (s *story) call(t *testing.T, region, path, body string, want int) {
	t.Helper()
	must(t, s.try(t, region, path, body, want))
}

// spend repeats each request of a customer until it is admitted.
func (s *story) spend(t *testing.T, region, who string, costs ...int64) {
	t.Helper()
	if _, known := s.left[who]; !known {
		s.left[who] = 1000
	}
	for _, cost := range costs {
		harness.Await(t, "a request is admitted", func() error {
			return s.try(t, region, fmt.Sprintf("/v1/check?domain=shop&%s&hits=%d", who, cost), "", http.StatusOK)
		})
		s.left[who] -= cost
	}
}

// awaitSnapshot fills the log with entries that change nothing, until Raft takes a snapshot.
func (s *story) awaitSnapshot(t *testing.T) {
	t.Helper()
	var calls errgroup.Group
	calls.SetLimit(32)
	for range 4096 {
		calls.Go(func() error {
			_, err := s.admin().AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "us", Weight: 1})
			return err
		})
	}
	must(t, calls.Wait())
	harness.Await(t, "there is a snapshot", func() error {
		found, err := filepath.Glob(filepath.Join(s.Dir(), "n1", "snapshots", "*[0-9]", "state.bin"))
		if len(found) == 0 {
			return errors.Join(errors.New("none yet"), err)
		}
		return nil
	})
}

// keepCoordinator waits until the coordinator's answers fit the story. Then it kills the coordinator,
// and keeps its data directory and the answers.
func (s *story) keepCoordinator(t *testing.T, name string) (a answers) {
	t.Helper()
	var customers []customer
	for _, who := range slices.Sorted(maps.Keys(s.left)) {
		key, value, _ := strings.Cut(who, "=")
		customers = append(customers, customer{Key: key, Value: value, Left: s.left[who]})
	}
	s.awaitBooks(t) // a booking can arrive between the calls of this reading, but not of the next
	books := s.awaitBooks(t)
	harness.Await(t, "the coordinator says what customers have left, and no lease is changing", func() error {
		a = ask(t, s.admin(), customers)
		var wrong []error
		for _, c := range a.Customers {
			if have := c.Explained.m.GetLeftMicrotokens() / int64(quota.Token); have != c.Left || c.Explained.m.LeftMicrotokens == nil {
				wrong = append(wrong, fmt.Errorf("%s=%s has %d left, not %d", c.Key, c.Value, have, c.Left))
			}
		}
		if again := ask(t, s.admin(), nil); !slices.Equal(leases(a), leases(again)) || strings.Contains(again.Leases.m.String(), "in_flight") {
			wrong = append(wrong, errors.New("leases are changing"))
		}
		return errors.Join(wrong...)
	})
	a.Books = books
	s.Coordinator(0).Kill()
	t.Logf("%s: the coordinator has ended at entry %d", name, a.Status.m.GetAppliedIndex())
	must(t, os.CopyFS(filepath.Join(s.out, name, "data"), os.DirFS(filepath.Join(s.Dir(), "n1"))))
	s.keep(t, name+"/answers.json", a)
	return a
}

// keep puts a value into the archive, as JSON.
func (s *story) keep(t *testing.T, name string, value any) {
	t.Helper()
	text, err := json.MarshalIndent(value, "", " ")
	must(t, err)
	path := filepath.Join(s.out, name)
	must(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o750), os.WriteFile(path, text, 0o600)))
}
