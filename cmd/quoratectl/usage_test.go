package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
)

const budgetRules = `
domain: shop
descriptors:
- {key: customer, rate_limit: {unit: year, requests_per_unit: 10000, quota: {algorithm: fixed_window, cold_start_wait: 5s}}}
- {key: token, hash_value: true, rate_limit: {unit: year, requests_per_unit: 500, quota: {algorithm: fixed_window, cold_start_wait: 5s}}}
- {key: ip, rate_limit: {unit: minute, requests_per_unit: 5}}
- key: plan
  value: free
  descriptors: [{key: user, rate_limit: {unit: year, requests_per_unit: 100, quota: {algorithm: fixed_window, counter: plan, cold_start_wait: 5s}}}]
- key: plan
  value: paid
  descriptors: [{key: user, rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, counter: plan, cold_start_wait: 5s}}}]
`

// shop is a real cluster with rules for the domain shop.
type shop struct {
	*quoratetest.Cluster
	t *testing.T
}

func startShop(t *testing.T) shop { return startShopWith(t, budgetRules) }

func startShopWith(t *testing.T, rules string) shop {
	t.Helper()
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: rules})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		http.DefaultClient.CloseIdleConnections()
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return shop{c, t}
}

// shopTimeout bounds each wait. Only a failing test reaches it.
const shopTimeout = 2 * time.Minute

// check sends a request, asserts its status, and returns X-RateLimit-Remaining. A request that should be admitted is
// retried while it is denied, because its allowance can arrive late on a busy machine.
func (s shop) check(region, query string, want int) float64 {
	s.t.Helper()
	for deadline := time.Now().Add(shopTimeout); ; time.Sleep(100 * time.Millisecond) {
		resp, err := http.Get(s.Region(region).URL + "/v1/check?domain=shop&" + query)
		if err != nil {
			s.t.Fatal(err)
		}
		resp.Body.Close()
		if want == http.StatusOK && resp.StatusCode == http.StatusTooManyRequests && time.Now().Before(deadline) {
			continue
		}
		left, err := strconv.ParseFloat(resp.Header.Get("X-RateLimit-Remaining"), 64)
		if resp.StatusCode != want || err != nil {
			s.t.Fatalf("%s in %s: have %d, want %d; %v", query, region, resp.StatusCode, want, err)
		}
		return left
	}
}

// run runs quoratectl, and returns its exit code and output.
func (s shop) run(args ...string) (code int, stdout, stderr string) {
	var out, errOut bytes.Buffer
	args = append([]string{"--endpoints", s.CoordinatorAddr, "--timeout", "30s"}, args...)
	code = cli.Run(s.t.Context(), newRoot(), args, &out, &errOut)
	return code, out.String(), errOut.String()
}

// read decodes the JSON of a command that must succeed.
func (s shop) read(v any, args ...string) {
	s.t.Helper()
	code, out, errOut := s.run(append(args, "-o", "json")...)
	if err := json.Unmarshal([]byte(out), v); code != 0 || err != nil {
		s.t.Fatalf("%s: exit code %d, %v\n%s%s", args, code, err, out, errOut)
	}
}

// usageJSON is the part of the output of `usage` that the tests read.
type usageJSON struct {
	AsOf time.Time `json:"as_of"`
	Away []struct {
		Region string
		Since  time.Time
	}
	Budgets []struct {
		Descriptor, Period string
		Limit, Used, Left  float64
		Start              time.Time `json:"period_start"`
		End                time.Time `json:"period_end"`
	}
}

// usage retries `quoratectl usage` until every region that is not partitioned has responded in time.
func (s shop) usage(entries ...string) usageJSON {
	s.t.Helper()
	for deadline := time.Now().Add(shopTimeout); ; {
		var u usageJSON
		s.read(&u, append([]string{"usage", "--domain", "shop"}, entries...)...)
		isLate := false
		for _, away := range u.Away {
			isLate = isLate || !s.Region(away.Region).IsCut()
		}
		if !isLate || time.Now().After(deadline) {
			return u
		}
	}
}

func (u usageJSON) lines() (all []string) {
	for _, b := range u.Budgets {
		all = append(all, fmt.Sprintf("%s: %v of %v a %s, %v left", b.Descriptor, b.Used, b.Limit, b.Period, b.Left))
	}
	return all
}

func TestUsageInARealCluster(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.check("us", "customer=acme&hits=7000", http.StatusOK)
	s.check("eu", "customer=acme&hits=400", http.StatusOK)
	s.check("us", "customer=%1B%5B2J%7F&hits=1", http.StatusOK)
	s.check("us", "token=secret&hits=5", http.StatusOK)
	s.check("us", "plan=free&user=ann&hits=60", http.StatusOK)
	s.check("us", "plan=paid&user=ann&hits=70", http.StatusOK)
	s.check("eu", "customer=bob&override=50/day&hits=20", http.StatusOK)

	acme := "customer=acme: 7400 of 10000 a year, 2600 left"
	ann := "user=ann: 130 of 1000 a year, 870 left"
	hidden := "token==" + rules.Digest("secret")
	token := hidden + ": 5 of 500 a year, 495 left"
	for entries, want := range map[string][]string{
		"customer=acme":      {acme},
		"customer=new":       {"customer=new: 0 of 10000 a year, 10000 left"},
		"token=secret":       {token},
		hidden:               {token},
		"user=ann":           {ann},
		"user=ann plan=paid": {ann},
		"plan=free user=ann": {"user=ann: 130 of 100 a year, 0 left"},
	} {
		if have := s.usage(strings.Fields(entries)...).lines(); !slices.Equal(have, want) {
			t.Errorf("%s: have %q, want %q", entries, have, want)
		}
	}
	if bob := s.usage("customer=bob").Budgets; len(bob) != 2 || bob[0].Used != 0 || bob[1].Limit != 50 || bob[1].Period != "day" || bob[1].Used < 19 {
		t.Errorf("a limit that requests bring: have %+v", bob)
	}
	all := s.usage()
	have := slices.DeleteFunc(all.lines(), func(line string) bool { return strings.HasPrefix(line, "customer=bob") })
	if want := []string{`customer=\x1b[2J\x7f: 1 of 10000 a year, 9999 left`, acme, token, ann}; !slices.Equal(have, want) || len(all.Budgets) != 5 {
		t.Fatalf("the domain: have %q, want bob and %q", all.lines(), want)
	}
	if b := all.Budgets[1]; all.AsOf.Before(b.Start) || !all.AsOf.Before(b.End) {
		t.Errorf("have the time %v, and the window from %v to %v", all.AsOf, b.Start, b.End)
	}

	for args, want := range map[string]string{
		"shop ip=1":      "the rule shop/ip has only rate limits",
		"shop custmer=x": "did you mean `customer`",
		"shpo":           "did you mean `shop`",
	} {
		if code, _, have := s.run(append([]string{"usage", "--domain"}, strings.Fields(args)...)...); code != int(cli.Usage) || !strings.Contains(have, want) {
			t.Errorf("%s: have the exit code %d and %q, want %q", args, code, have, want)
		}
	}

	lastContact := time.Now().Truncate(time.Second)
	s.usage()
	s.Region("eu").Cut(true)
	s.check("us", "customer=acme&hits=10", http.StatusOK)
	u := s.usage("customer=acme")
	if u.Budgets[0].Used != 7410 || len(u.Away) != 1 || u.Away[0].Region != "eu" {
		t.Fatalf("while eu is cut off: have %+v", u)
	}
	if since := u.Away[0].Since; since.Before(lastContact) || since.After(time.Now()) {
		t.Errorf("eu is away since %v, and has answered after %v", since, lastContact)
	}
}

// eventually polls have until it returns want, and fails the test on timeout.
func (s shop) eventually(what, want string, have func() string) {
	s.t.Helper()
	got := have()
	for deadline := time.Now().Add(shopTimeout); got != want && time.Now().Before(deadline); got = have() {
		time.Sleep(100 * time.Millisecond)
	}
	if got != want {
		s.t.Errorf("%s: have %s, want %s", what, got, want)
	}
}

func TestAllPlacesShowTheSameUse(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	type numbers struct{ Limit, Used, Left json.Number }
	for _, c := range []struct {
		entries, descriptor string
		first, second, left int
		want                numbers
	}{
		{"customer=acme", "customer=acme", 7000, 399, 2600, numbers{"10000", "7400", "2600"}},
		{"plan=paid user=ann", "user=ann", 700, 39, 260, numbers{"1000", "740", "260"}},
	} {
		query := strings.ReplaceAll(c.entries, " ", "&")
		want := fmt.Sprint(c.want)
		s.check("us", fmt.Sprintf("%s&hits=%d", query, c.first), http.StatusOK)
		s.check("eu", fmt.Sprintf("%s&hits=%d", query, c.second), http.StatusOK)
		s.eventually("what eu knows", fmt.Sprint(c.left+1), func() string {
			s.usage(strings.Fields(c.entries)...) // forces both charges to be committed
			return fmt.Sprint(s.check("eu", query+"&hits=0", http.StatusOK))
		})
		if have := s.check("eu", query, http.StatusOK); fmt.Sprint(have) != c.want.Left.String() {
			t.Errorf("%s: the header says %v, want %s", c.entries, have, c.want.Left)
		}

		s.usage(strings.Fields(c.entries)...)
		var x struct {
			Limits []struct {
				Left   json.Number `json:"left_tokens"`
				Budget numbers
				Demand []struct {
					Allowance float64 `json:"allowance_tokens"`
				}
			}
		}
		s.read(&x, append([]string{"explain", "--domain", "shop"}, strings.Fields(c.entries)...)...)
		if l := x.Limits[0]; l.Budget != c.want || l.Left != c.want.Left || len(l.Demand) != 2 || l.Demand[0].Allowance+l.Demand[1].Allowance == 0 {
			t.Errorf("%s: explain says %+v, want %s", c.entries, l, want)
		}
		var u struct{ Budgets []numbers }
		s.read(&u, append([]string{"usage", "--domain", "shop"}, strings.Fields(c.entries)...)...)
		if u.Budgets[0] != c.want {
			t.Errorf("%s: usage says %v, want %s", c.entries, u, want)
		}
		s.eventually("top", "[{0.74 "+want+"}]", func() string {
			var top struct {
				Keys []struct {
					Used   float64
					Budget numbers
				}
			}
			s.read(&top, "top", "--find", c.descriptor)
			return fmt.Sprint(top.Keys)
		})
	}

	// Denials expire from the view, so each attempt causes a new one.
	s.eventually("3000 are denied in top", "true", func() string {
		s.check("eu", "customer=acme&hits=3000", http.StatusTooManyRequests)
		var top struct {
			Keys []struct {
				Denied float64 `json:"denied_last_minute"`
			}
		}
		s.read(&top, "top", "--find", "acme")
		return fmt.Sprint(len(top.Keys) == 1 && top.Keys[0].Denied >= 3000)
	})
	s.eventually("regions of which explain says why they deny, and its latest denials", "1 1", func() string {
		s.check("eu", "customer=acme&hits=3000", http.StatusTooManyRequests)
		_, out, _ := s.run("explain", "--domain", "shop", "customer=acme")
		regions, denials, _ := strings.Cut(out, "LAST DENIED")
		return fmt.Sprint(strings.Count(regions, "global_exhausted"), strings.Count(denials, "global_exhausted"))
	})
}

func TestEditsReportWhichRateLimitsReset(t *testing.T) {
	t.Parallel()
	const rate = "domain: shop\ndescriptors: [{key: ip, rate_limit: {unit: hour, requests_per_unit: 90, quota: {%s}}}]\n"
	s := startShopWith(t, fmt.Sprintf(rate, ""))
	write := func(text string) string {
		file := filepath.Join(t.TempDir(), "shop.yaml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	gone := write("domain: shop\n")
	same := write(fmt.Sprintf(rate, ""))
	smaller := write(fmt.Sprintf(rate, "burst: 60"))
	local := write(fmt.Sprintf(rate, "enforcement: per_region"))
	for _, step := range []struct {
		args  []string
		warns bool
	}{
		{[]string{"diff", smaller}, false},
		{[]string{"diff", local}, true},
		{[]string{"apply", "--yes", gone}, false},
		{[]string{"diff", same}, true},
		{[]string{"diff", write(strings.Replace(fmt.Sprintf(rate, ""), "key: ip", "key: new", 1))}, false},
		{[]string{"apply", "--dry-run", same}, true},
		{[]string{"rollback", "1"}, true},
		{[]string{"apply", smaller}, false},
		{[]string{"apply", local}, true},
	} {
		code, stdout, stderr := s.run(append([]string{"rules"}, step.args...)...)
		warns := strings.Contains(stdout+stderr, "rate limits that reset, so earlier usage no longer counts: shop/ip\n")
		warns = warns || strings.Contains(stdout+stderr, "no longer counts: shop/new")
		if warns != step.warns || code > int(cli.No) {
			t.Errorf("rules %s has the exit code %d and prints\n%s%s", step.args, code, stdout, stderr)
		}
	}
}

// A rule edit reports how many budget accounts it affects.
func TestAnEditCountsBudgetsInUse(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.check("us", "customer=acme", http.StatusOK)
	s.check("us", "token=secret", http.StatusOK)
	s.check("us", "plan=free&user=ann", http.StatusOK)
	s.usage()
	next := strings.Replace(budgetRules, "10000", "10", 1)
	next = strings.Replace(next, "key: token", "key: other", 1)
	file := filepath.Join(t.TempDir(), "shop.yaml")
	if err := os.WriteFile(file, []byte(next), 0o600); err != nil {
		t.Fatal(err)
	}
	var have struct {
		LostKeys    int `json:"lost_keys"`
		ChangedKeys int `json:"changed_keys"`
	}
	s.read(&have, "rules", "apply", "--dry-run", file)
	if have.LostKeys != 1 || have.ChangedKeys != 2 {
		t.Errorf("have %+v, want 1 lost and 2 changed", have)
	}
}
