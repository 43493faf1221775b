package quoratetest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/console/verdict"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

// startVerdicts starts a cluster with its console.
func startVerdicts(t *testing.T, cfg quoratetest.Config) verdicts {
	c := start(t, cfg)
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	cluster := console.NewCluster(nil, c.CoordinatorAddr)
	t.Cleanup(cluster.Close)
	return verdicts{c, t, conn, console.New(console.Config{Cluster: cluster}), map[enforce.Reason]bool{}}
}

// page returns the body of a route of the console. pairs are the names and values of its query.
func (w verdicts) page(route string, pairs ...string) string {
	query := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		query.Set(pair[0], pair[1])
	}
	response := httptest.NewRecorder()
	target := "http://localhost/console/" + route + "?" + query.Encode()
	w.console.ServeHTTP(response, httptest.NewRequest(http.MethodGet, target, nil))
	return response.Body.String()
}

func (w verdicts) wantPage(part, route string, pairs ...string) {
	w.t.Helper()
	w.await(probe{descriptor: route + " " + strings.Join(pairs, " ")}, func() string {
		if have := w.page(route, pairs...); !strings.Contains(have, part) {
			return fmt.Sprintf("the console says %s, want %s", have, part)
		}
		return ""
	})
}

// answerOf returns the verdict of the console or of `explain`. It has no rows if the leader has not answered.
func (w verdicts) answerOf(p probe, byConsole bool) verdict.Answer {
	if !byConsole {
		x, _ := w.explain(p.region, p.question())
		return verdict.Of(x, nil)
	}
	var have struct {
		Says    []string
		Regions []verdict.Row
	}
	_ = json.Unmarshal([]byte(w.page("why", "find", p.descriptor)), &have) // an error is plain text
	return verdict.Answer{Sentence: strings.Join(have.Says, " "), Regions: have.Regions}
}

// A client sends many times their strict limit, to each region in turn. Before each request, the tools say what it
// will get.
func TestTheVerdictPredictsTheNextRequest(t *testing.T) {
	const document = `{domain: shop, descriptors: [{key: user,
  rate_limit: {unit: minute, requests_per_unit: 60, quota: {burst: 12, enforcement: strict}}}]}`
	for _, regions := range [][]string{{"us"}, {"us", "eu", "ap"}} {
		t.Run(strings.Join(regions, " "), func(t *testing.T) {
			cfg := quoratetest.Config{Rules: document}
			for _, name := range regions {
				cfg.Regions = append(cfg.Regions, quoratetest.RegionConfig{Name: name})
			}
			w := startVerdicts(t, cfg)
			w.wantConsole("find", "user=ann", "Admitted")
			w.deny(inUS("user=ann"), enforce.GlobalExhausted)
			w.wantRecorded(inUS("user=ann"), enforce.GlobalExhausted)
			w.compareVerdicts(regions)
			w.wantPage("The rate limit was exceeded.", "account", "domain", "shop", "key.user", "ann")
			if page := w.page("account", "domain", "shop", "key.user", "ann"); strings.Contains(page, "in time") {
				t.Errorf("the customer's page blames a late share: %s", page)
			}
		})
	}
}

func (w verdicts) compareVerdicts(regions []string) {
	const (
		samples, maxWrong = 60, 9
		// After a longer pause, as on a busy machine, the limit may have refilled.
		maxPause = 150 * time.Millisecond
	)
	var wrong []string
	denied := 0
	end := time.Now().Add(time.Minute)
	for sent, compared := 0, 0; compared < samples && time.Now().Before(end); sent++ {
		time.Sleep(25 * time.Millisecond)
		p := probe{region: regions[sent%len(regions)], descriptor: "user=ann"}
		asked := time.Now()
		answer := w.answerOf(p, sent%2 == 0)
		isDenied := w.decide(p).Over
		if !isDenied && time.Since(asked) > maxPause {
			continue
		}
		i := slices.IndexFunc(answer.Regions, func(r verdict.Row) bool { return r.Region == p.region })
		if i < 0 {
			continue
		}
		compared++
		if isDenied {
			denied++
		}
		blamesCaller := strings.Contains(answer.Sentence, "timeout")
		if strings.HasSuffix(answer.Regions[i].Verdict, "denied") != isDenied || blamesCaller {
			wrong = append(wrong, fmt.Sprintf("denied in %s: %t, after %+v", p.region, isDenied, answer))
		}
	}
	w.t.Logf("%d requests were denied, and %d of %d verdicts were wrong", denied, len(wrong), samples)
	if denied == 0 || len(wrong) > maxWrong {
		w.t.Errorf("want denials, and at most %d wrong verdicts:\n%s", maxWrong, strings.Join(wrong, "\n"))
	}
}

const consoleRules = `
domain: other
descriptors:
- {key: team, rate_limit: {unit: year, requests_per_unit: 5}}
---
domain: shop
enforcement: local_first
descriptors:
- {key: api_key, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: token, rate_limit: {unit: year, requests_per_unit: 5, quota: {enforcement: local_first}}}
- {key: user, rate_limit: {unit: hour, requests_per_unit: 5}}
- {key: app, descriptors: [{key: secret, rate_limit: {unit: hour, requests_per_unit: 5}}]}
- key: plan
  value: pro
  descriptors:
  - key: org
    rate_limit: {unit: year, requests_per_unit: 50, quota: {counter: calls, enforcement: local_first, overage: true}}
`

func TestTheConsoleFindsCustomersAndRepeatsNoSecret(t *testing.T) {
	w := startVerdicts(t, quoratetest.Config{Rules: consoleRules})
	for _, descriptor := range []string{"api_key=s3cr3t", "token=s3cr3t_too", "plan=pro, org=quiet", "user=ann"} {
		w.decide(inUS(descriptor))
	}
	w.checkSearches()
	w.checkThatNoSecretIsRepeated()
	w.checkZeroLimits()
}

func (w verdicts) checkSearches() {
	for _, secret := range []string{"s3cr3t", "s3cr3t_too"} {
		digest := rules.Digest(secret)
		for _, text := range []string{secret, digest, "=" + digest, "==" + digest} {
			w.wantPage(digest, "accounts", "find", text)
		}
	}
	w.wantPage("Only the domain other was searched", "accounts", "find", "quiet", "domain", "other")
	w.wantPage("Only the domain other was searched", "accounts", "find", "org=quiet", "domain", "other")

	// A plan's customer gets the same answer for their name as for their row in the list.
	w.wantPage("with 49 left", "why", "find", "org=quiet")
	var typed, clicked struct {
		Says            []string
		Regions         []verdict.Row
		Customer, Chart string
	}
	w.await(probe{descriptor: "org=quiet"}, func() string {
		_ = json.Unmarshal([]byte(w.page("why", "find", "org=quiet")), &typed) // an error is plain text
		_ = json.Unmarshal([]byte(w.page("why", "key", typed.Chart)), &clicked)
		isLinked := typed.Customer != "" && typed.Customer == clicked.Customer
		if typed.Chart == "" || !isLinked || typed.Says[0] != clicked.Says[0] {
			return fmt.Sprintf("typed: %+v, clicked: %+v", typed, clicked)
		}
		if details := typed.Regions[0].Details; details != "within the limit" {
			return "a region says " + details
		}
		return ""
	})
}

func (w verdicts) checkThatNoSecretIsRepeated() {
	for _, form := range []string{
		"%s", "%s==", "Bearer %s", "Authorization: Bearer %s=x", "shop %s", "api_key=%s", "token=%s", "secret=%s",
		"apikey=%s", "API_KEY=%s", "other api_key=%s", "user=ann, apikey=%s", "user=ann apikey=%s", "team=a, token=%s",
		"user=ann, api_key=%s", "plan, %s", "api_key=%s, colour=red",
	} {
		for _, secret := range []string{"s3cr3t", "s3cr3t_unused"} {
			text := fmt.Sprintf(form, secret)
			for _, route := range []string{"why", "accounts", "state", "bans"} {
				have := w.page(route, "find", text)
				if strings.Contains(have, "s3cr3t") {
					w.t.Errorf("%s for %q: have %s", route, text, have)
				}
			}
		}
	}
	for _, key := range []string{"key.api_key", "key.token"} {
		if have := w.page("account", "domain", "shop", key, "s3cr3t"); strings.Contains(have, "s3cr3t") {
			w.t.Errorf("a customer's page by %s: have %s", key, have)
		}
	}

	// A block needs no rule, so the value of its key still counts.
	block := &v1.BlockKey{Entries: inUS("ip=192.0.2.0/24").question().GetEntries()}
	req := &v1.AddBlocksRequest{Domain: "shop", Keys: []*v1.BlockKey{block}}
	_, err := v1.NewBlocksClient(w.conn).AddBlocks(w.t.Context(), req)
	w.must(err)
	w.wantConsole("find", "shop ip=192.0.2.7", "Denied")
}

func (w verdicts) checkZeroLimits() {
	for descriptor, limit := range map[string]string{"user=ann": "0/hour", "plan=pro, org=quiet": "0/year"} {
		entries := inUS(descriptor).question().GetEntries()
		name := entries[len(entries)-1]
		page := []string{"domain", "shop", "key." + name.GetKey(), name.GetValue()}
		w.wantPage(`"blocked":false`, "account", page...)
		req := &v1.SetLimitRequest{Key: &v1.KeyName{Domain: "shop", Entries: entries}, Limit: limit, ForS: 3600}
		_, err := v1.NewAdminClient(w.conn).SetLimit(w.t.Context(), req)
		w.must(err)
		w.wantPage(`"blocked":true`, "account", page...)
		w.wantPage("a temporary limit of 0", "account", page...)
	}
}
