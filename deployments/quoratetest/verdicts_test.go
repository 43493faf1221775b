package quoratetest_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

const verdictRules = `
domain: shop
strict: true
descriptors:
- {key: rate, rate_limit: {unit: hour, requests_per_unit: 4}}
- {key: sliding, rate_limit: {unit: hour, requests_per_unit: 4, quota: {algorithm: sliding_window_log}}}
- {key: local, rate_limit: &local {unit: hour, requests_per_unit: 4, quota: {enforcement: local_first}}}
- {key: token, hash_value: true, rate_limit: *local}
- {key: token, value: "pro_*", hash_value: true, rate_limit: *local}
- {key: vip, value: secret, hash_value: true, dialect: envoyproxy, rate_limit: *local}
- {key: ip, hash_value: true, rate_limit: *local}
- {key: office, range: 10.9.0.0/16, rate_limit: *local}
- {key: file, value: "a*", share_threshold: true, rate_limit: *local}
- {key: budget, rate_limit: {unit: year, requests_per_unit: 4, quota: {algorithm: fixed_window}}}
- {key: prepaid, rate_limit: {quota: {prepaid: true}}}
- {key: zero, rate_limit: {unit: hour, requests_per_unit: 0}}
- {key: hasty, rate_limit: {unit: hour, requests_per_unit: 4, quota: {cold_start_wait: 0s}}}
- {key: shaped, rate_limit: {unit: hour, requests_per_unit: 100, quota: {algorithm: leaky_bucket, shape: true}}}
- {key: closed, rate_limit: {unit: second, requests_per_unit: 99, quota: {on_disconnect: deny, on_store_failure: deny}}}
- key: plan
  value: free
  descriptors:
  - {key: org, rate_limit: {unit: year, requests_per_unit: 2, quota: &plan {algorithm: fixed_window, counter: plan}}}
- key: plan
  value: pro
  descriptors:
  - key: org
    rate_limits:
    - {name: rate, unit: second, requests_per_unit: 1000}
    - {name: yearly, unit: year, requests_per_unit: 6, quota: *plan}
`

// verdicts compares what the tools say with what agents answer.
type verdicts struct {
	*quoratetest.Cluster
	t       *testing.T
	conn    *grpc.ClientConn
	console http.Handler
	// compared has the reasons that an agent has really given.
	compared map[enforce.Reason]bool
}

// probe is a request to one region. Its descriptor is like "plan=pro, org=acme".
type probe struct {
	region, descriptor, override string
	hits                         uint32
}

func (p probe) question() *v1.ExplainRequest {
	q := &v1.ExplainRequest{Domain: "shop", Override: p.override}
	for pair := range strings.SplitSeq(p.descriptor, ", ") {
		key, value, _ := strings.Cut(pair, "=")
		q.Entries = append(q.Entries, &v1.Entry{Key: key, Value: value})
	}
	return q
}

func inUS(descriptor string) probe { return probe{region: "us", descriptor: descriptor} }

func (w verdicts) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// await retries until try returns no complaint.
func (w verdicts) await(p probe, try func() (complaint string)) {
	w.t.Helper()
	end := time.Now().Add(30 * time.Second)
	for complaint := try(); complaint != ""; complaint = try() {
		if time.Now().After(end) {
			w.t.Fatalf("%+v: %s", p, complaint)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// decide sends a real request.
func (w verdicts) decide(p probe) enforce.Status {
	var d enforce.Descriptor
	for _, e := range p.question().GetEntries() {
		d.Entries = append(d.Entries, rules.Entry{Key: e.GetKey(), Value: e.GetValue()})
	}
	d.Override, _ = rules.ParseOverride(p.override) // zero for none
	req := enforce.Request{Domain: "shop", Hits: p.hits, MaxDelay: time.Second, Descriptors: []enforce.Descriptor{d}}
	decision, err := w.Region(p.region).Agent.Decide(w.t.Context(), req)
	w.must(err)
	return decision.Statuses[0]
}

// deny sends real requests until one is denied for a reason.
func (w verdicts) deny(p probe, reason enforce.Reason) (s enforce.Status) {
	w.t.Helper()
	w.await(p, func() string {
		if s = w.decide(p); !s.Over || s.Reason != reason {
			return fmt.Sprintf("the agent answers %s, want %s", s.Reason, reason)
		}
		return ""
	})
	w.compared[reason] = true
	return s
}

// explain returns an explanation, and its verdict of a region.
func (w verdicts) explain(region string, q *v1.ExplainRequest) (*v1.ExplainResponse, *v1.Verdict) {
	x, err := v1.NewAdminClient(w.conn).Explain(w.t.Context(), q)
	w.must(err)
	for _, v := range x.GetVerdicts() {
		if v.GetRegion() == region {
			return x, v
		}
	}
	return x, nil
}

// verdict is explain for a region that must answer. A busy machine can need several attempts.
func (w verdicts) verdict(p probe, q *v1.ExplainRequest) (x *v1.ExplainResponse, v *v1.Verdict) {
	w.t.Helper()
	w.await(p, func() string {
		if x, v = w.explain(p.region, q); v.GetOutcome() == v1.Verdict_OUTCOME_UNSPECIFIED {
			return fmt.Sprint("no verdict: ", v)
		}
		return ""
	})
	return x, v
}

// wantDenied checks a denied request's dry run in three forms: as sent, as the tools show it, and by its key.
func (w verdicts) wantDenied(p probe, reason enforce.Reason) {
	w.t.Helper()
	want := w.deny(p, reason)
	x, _ := w.verdict(p, p.question())
	if strings.Contains(x.String(), "secret") {
		w.t.Errorf("%+v: a hashed value is shown: %v", p, x)
	}
	questions := []*v1.ExplainRequest{p.question()}
	for _, l := range x.GetLimits() {
		questions = append(questions, &v1.ExplainRequest{Key: []byte(l.GetAccount().GetKey())})
		if shown := l.GetAccount().GetDescriptor_(); strings.Contains(p.descriptor, "secret") {
			questions = append(questions, probe{descriptor: shown}.question())
		}
		for _, d := range l.GetDemand() {
			denies := l.GetLimitName() == want.Limit.Name
			if d.GetRegion() == p.region && (d.GetReason() == string(reason)) != denies {
				w.t.Errorf("%+v: the limit %q has the reason %q", p, l.GetLimitName(), d.GetReason())
			}
		}
	}
	for _, q := range questions {
		_, have := w.verdict(p, q)
		isSameLimit := have.GetRule() == want.Rule.ID && have.GetLimitName() == want.Limit.Name
		if have.GetOutcome() != v1.Verdict_OUTCOME_DENIES || have.GetReason() != string(reason) || !isSameLimit {
			w.t.Errorf("%v: have %v, but the agent answers %s by %s", q, have, reason, want.Rule.ID)
		}
	}
}

// wantRecorded is for denials that a dry run cannot repeat.
func (w verdicts) wantRecorded(p probe, reason enforce.Reason) {
	w.t.Helper()
	w.await(p, func() string {
		x, _ := w.explain(p.region, p.question())
		isWanted := func(d *v1.Denial) bool { return d.GetRegion() == p.region && d.GetReason() == string(reason) }
		if !slices.ContainsFunc(x.GetDenials(), isWanted) {
			return fmt.Sprintf("have the denials %v, want %s", x.GetDenials(), reason)
		}
		return ""
	})
}

func (w verdicts) wantConsole(field, value, prefix string) {
	w.t.Helper()
	w.await(probe{descriptor: value}, func() string {
		body := w.page("why", field, value)
		var have struct{ Says []string }
		err := json.Unmarshal([]byte(body), &have)
		if err != nil || !strings.HasPrefix(have.Says[0], prefix) || strings.Contains(body, "secret") {
			return fmt.Sprintf("the console says %s, want %s", body, prefix)
		}
		return ""
	})
}

func TestToolsGiveTheAgentsAnswerForEveryDenialReason(t *testing.T) {
	w := startVerdicts(t, quoratetest.Config{Rules: verdictRules})

	w.checkThatNothingIsCharged()
	w.checkLimits()
	w.checkBlocks()
	w.checkWhatDependsOnTheRequest()
	w.checkOutages()

	source, err := os.ReadFile("../../regional/enforce/decision.go")
	w.must(err)
	declared := regexp.MustCompile(`Reason = "(\w+)"`).FindAllSubmatch(source, -1)
	if len(declared) < len(w.compared) {
		t.Fatalf("found only %d declarations of reasons", len(declared))
	}
	for _, match := range declared {
		if reason := enforce.Reason(match[1]); reason.Scope() != "" && !w.compared[reason] {
			t.Errorf("the reason %s is not compared; add a case", reason)
		}
	}
}

func (w verdicts) checkThatNothingIsCharged() {
	for _, p := range []probe{inUS("rate=idle"), inUS("local=idle"), inUS("budget=idle"), inUS("sliding=idle")} {
		for range 6 {
			x, v := w.verdict(p, p.question())
			l := x.GetLimits()[0]
			isCharged := l.LeftMicrotokens != nil && l.GetLeftMicrotokens() < 3.9e6
			if isCharged || l.GetAccountOpen() || len(x.GetDenials()) > 0 || v.GetOutcome() == v1.Verdict_OUTCOME_DENIES {
				w.t.Fatalf("%+v: dry runs have left a trace: %v", p, x)
			}
		}
	}
}

func (w verdicts) checkLimits() {
	for _, descriptor := range []string{
		"rate=a", "sliding=a", "local=a", "budget=a", "prepaid=a", "plan=pro, org=a", "plan=free, org=b", "file=abc",
		"token=secret", "token=pro_secret", "vip=secret", "office=10.9.1.1", "local=" + strings.Repeat("long", 100),
	} {
		w.wantDenied(inUS(descriptor), enforce.GlobalExhausted)
	}
	w.wantDenied(probe{region: "us", descriptor: "local=b", override: "2/hour"}, enforce.GlobalExhausted)
	w.wantDenied(probe{region: "us", descriptor: "budget=b", override: "2/year"}, enforce.GlobalExhausted)
	w.reserveAll(inUS("budget=busy"))
	w.wantDenied(inUS("budget=busy"), enforce.QuotaHeld)
	w.wantConsole("find", "budget=busy", "Denied")
	w.wantAllUsed(inUS("budget=busy"))
	w.wantDenied(inUS("zero=a"), enforce.ZeroLimit)
	w.wantDenied(inUS("plan=Pro, org=c"), enforce.Unmatched)
	w.wantConsole("find", "token=secret", "Denied")
	w.wantConsole("key", base64.RawURLEncoding.EncodeToString([]byte("shop|local=a")), "Denied")
	w.wantConsole("find", "plan=Pro, org=c", "Denied: no rule matches")
	w.wantConsole("find", "vip=other_secret", "Denied: no rule matches")
	w.wantConsole("find", "org=a", "Denied ")
	w.wantConsole("find", "org=idle", "Unknown: the rules need more keys")
}

// reserveAll reserves the whole of a budget of 4.
func (w verdicts) reserveAll(p probe) {
	key, value, _ := strings.Cut(p.descriptor, "=")
	d := enforce.Descriptor{Entries: []rules.Entry{{Key: key, Value: value}}}
	req := enforce.Request{Domain: "shop", Hits: 4, Reserves: true, Descriptors: []enforce.Descriptor{d}}
	w.await(p, func() string {
		decision, err := w.Region(p.region).Agent.Decide(w.t.Context(), req)
		if err != nil || decision.Over {
			return fmt.Sprint("the reservation is denied: ", decision.Statuses, err)
		}
		return ""
	})
}

// wantAllUsed checks a key's row in `top` and in the console's list.
func (w verdicts) wantAllUsed(p probe) {
	w.await(p, func() string {
		a, err := v1.NewAdminClient(w.conn).Activity(w.t.Context(), &v1.ActivityRequest{Limit: 100})
		w.must(err)
		isFull := func(k *v1.KeyActivity) bool { return k.GetDescriptor_() == p.descriptor && k.GetUsed() == 1 }
		if !slices.ContainsFunc(a.GetKeys(), isFull) {
			return fmt.Sprint("it is not listed as used up: ", a.GetKeys())
		}
		return ""
	})
}

func (w verdicts) checkBlocks() {
	req := &v1.AddBlocksRequest{Domain: "shop"}
	for _, descriptor := range []string{"local=bad", "token=bad_secret", "office=10.9.2.2", "ip=192.0.2.0/24"} {
		req.Keys = append(req.Keys, &v1.BlockKey{Entries: inUS(descriptor).question().GetEntries()})
	}
	_, err := v1.NewBlocksClient(w.conn).AddBlocks(w.t.Context(), req)
	w.must(err)
	for _, descriptor := range []string{"local=bad", "token=bad_secret", "office=10.9.2.2"} {
		w.wantDenied(inUS(descriptor), enforce.Blocked)
	}
	hashed := inUS("ip=192.0.2.7") // its key does not show the network
	w.deny(hashed, enforce.Blocked)
	if _, v := w.verdict(hashed, hashed.question()); v.GetReason() != string(enforce.Blocked) {
		w.t.Errorf("a hashed address in a blocked network: have %v", v)
	}
}

func (w verdicts) checkWhatDependsOnTheRequest() {
	noShare := probe{region: "us", descriptor: "hasty=a", override: "9/hour"}
	if _, v := w.verdict(noShare, noShare.question()); v.GetOutcome() != v1.Verdict_OUTCOME_WOULD_ASK {
		w.t.Errorf("an empty share: have %v", v)
	}
	all := map[enforce.Reason]probe{
		enforce.LeaseEmpty:    noShare,
		enforce.BurstExceeded: {region: "us", descriptor: "local=large", hits: 5},
		enforce.DelayTooLong:  inUS("shaped=a"),
	}
	for reason, p := range all {
		w.deny(p, reason)
	}
	for reason, p := range all {
		w.wantRecorded(p, reason)
	}
	w.wantConsole("find", "local=large", "Admitted now, but denied")
}

func (w verdicts) checkOutages() {
	inEU := probe{region: "eu", descriptor: "closed=a"}
	w.Region("eu").Cut(true)
	w.wantConsole("find", "closed=a", "Admitted in us, but unknown in eu")
	w.deny(inEU, enforce.CoordinatorUnreachable)
	w.wantDenied(inUS("rate=held"), enforce.RegionUnreachable)
	w.Region("eu").Cut(false)

	w.Region("us").StopRedis(true)
	w.wantDenied(inUS("closed=b"), enforce.StoreDegraded)
	w.Region("us").StopRedis(false)
	w.wantRecorded(inEU, enforce.CoordinatorUnreachable)

	_, err := v1.NewAdminClient(w.conn).RemoveRegion(w.t.Context(), &v1.RemoveRegionRequest{Name: "eu", Force: true})
	w.must(err)
	w.wantDenied(inEU, enforce.UnknownRegion)
}
