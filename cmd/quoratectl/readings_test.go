package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// readingRules takes a domain, and the limit of all its rules.
const readingRules = `
domain: %s
enforcement: local_first
descriptors:
- {key: remote_address, rate_limit: &limit {%s}}
- {key: remote_address, range: 100.64.0.0/16, rate_limit: *limit}
- {key: remote_address, range: "2001:db8:ff::/48", rate_limit: *limit}
- {key: remote_address, range: 100.65.0.0/16, share_threshold: true, rate_limit: *limit}
- {key: masked_remote_address, rate_limit: *limit}
- {key: client_ip, hash_value: true, rate_limit: *limit}
- {key: host, rate_limit: *limit}
- {key: path, rate_limit: *limit}
- {key: email, ignore_case: true, rate_limit: *limit}
- {key: user, rate_limit: *limit}
- {key: user, value: "ci-*", share_threshold: true, rate_limit: *limit}
`

// typedValue is what an operator types, and a client whom they mean by it.
type typedValue struct {
	key, typed, client string
	// source is set if a request can also get the client's value from that source.
	source string
	// advice is a part of the warning. It is empty if the value must reach the client.
	advice string
	// blocks is set if a block reaches the client although a limit does not.
	blocks bool
	// blockAdvice is a part of the warning if a limit reaches the client, but a block does not.
	blockAdvice string
}

func (v typedValue) pair() string { return v.key + "=" + v.typed }

var typedValues = []typedValue{
	{key: "user", typed: "ann", client: "ann"},
	{key: "user", typed: "Acme, Inc.", client: "Acme, Inc."},
	{key: "email", typed: "Bo@Shop.test", client: "bo@shop.TEST"},
	{key: "host", typed: "Two.Example.com", client: "Two.Example.com", source: "request:host"},
	{key: "path", typed: "/two/", client: "/two/", source: "request:path"},
	{key: "remote_address", typed: "192.0.2.1", client: "192.0.2.1", source: "client:ip"},
	{key: "remote_address", typed: "2001:db8:1::5", client: "2001:db8:1::5", source: "client:ip"},
	{key: "remote_address", typed: "2001:db8:ff::5", client: "2001:db8:ff::5", source: "client:ip"},
	{key: "remote_address", typed: "2001:db8:6::5/128", client: "2001:db8:6::5", source: "client:ip"},
	{key: "remote_address", typed: "2001:DB8:FF::6", client: "2001:db8:ff::6", source: "client:ip"},
	{key: "remote_address", typed: "2001:0db8:7:0:0:0:0:5", client: "2001:db8:7::5", source: "client:ip"},
	{key: "client_ip", typed: "2001:DB8:8::5/128", client: "2001:db8:8::5", source: "client:ip"},
	{key: "masked_remote_address", typed: "2001:DB8:9::5/128", client: "2001:db8:9::5/128"},
	{key: "remote_address", typed: "2001:db8:2::/64", client: "2001:db8:2::/64"},
	{key: "client_ip", typed: "2001:db8:3::5", client: "2001:db8:3::5", source: "client:ip"},
	{key: "masked_remote_address", typed: "2001:db8:4::5", client: "2001:db8:4::/64"},
	{key: "masked_remote_address", typed: "198.18.1.0/24", client: "198.18.1.0/24"},
	{key: "remote_address", typed: "100.65.0.0/16", client: "100.65.1.1", source: "client:ip"},
	{key: "user", typed: "ci-*", client: "ci-1", blockAdvice: "is not a wildcard"},

	{key: "remote_address", typed: "203.0.113.0/24", client: "203.0.113.5", source: "client:ip",
		advice: `range: "203.0.113.0/24"`, blocks: true},
	{key: "remote_address", typed: "100.64.0.0/16", client: "100.64.1.1", source: "client:ip",
		advice: `range: "100.64.0.0/16"`, blocks: true},
	{key: "remote_address", typed: "2001:db8:5::/48", client: "2001:db8:5::5", source: "client:ip",
		advice: `range: "2001:db8:5::/48"`, blocks: true},
	{key: "remote_address", typed: "198.51.100.4-198.51.100.7", client: "198.51.100.5", source: "client:ip",
		advice: `range: "198.51.100.4/30"`, blocks: true},
	{key: "remote_address", typed: "198.18.5.*", client: "198.18.5.5", source: "client:ip",
		advice: `range: "198.18.5.0/24"`, blocks: true},
	{key: "remote_address", typed: "198.18.6", client: "198.18.6.5", advice: "is not an IP address"},
	{key: "user", typed: "bot-*", client: "bot-1", advice: "is not a wildcard"},
	{key: "user", typed: "^crawler.+", client: "crawler-1", advice: "looks like a regular expression"},
	{key: "user", typed: "cy,di", client: "cy", advice: "looks like a list"},
	{key: "user", typed: "${CUSTOMER}", client: "eve", advice: "looks like an unexpanded variable"},
	{key: "user", typed: "'fay'", client: "fay", advice: "includes its quotes"},
	{key: "user", typed: "gus, path=/", client: "gus", advice: "contains another key"},
	{key: "host", typed: "https://c.example.com", client: "c.example.com", advice: "is not a host name"},
	{key: "path", typed: "export", client: "/export", advice: "does not begin with a slash"},
	{key: "path", typed: "/orders/{id}", client: "/orders/17", advice: "looks like a route template"},
}

// keyTrial plays one typed value in one domain. Trials run concurrently, so they report failures with Errorf.
type keyTrial struct {
	shop
	typedValue
	domain string
}

// command runs quoratectl in the trial's domain, and returns all its output.
func (k keyTrial) command(args ...string) string {
	code, out, stderr := k.run(append(args, "--domain", k.domain)...)
	if code != cli.OK {
		k.t.Errorf("%q in %s: have exit code %d\n%s%s", args, k.domain, code, out, stderr)
	}
	return out + stderr
}

// warned runs a command, and requires the value's advice in a warning. Without advice, there must be no such warning.
func (k keyTrial) warned(args ...string) {
	output := k.command(args...)
	hasAdvice := false
	for line := range strings.Lines(output) {
		isAlias := strings.Contains(line, "from a source like") || strings.Contains(line, "from Envoy")
		isDoubt := strings.HasPrefix(line, "warning: ") && !isAlias
		hasAdvice = hasAdvice || isDoubt && strings.Contains(line, k.advice)
	}
	if hasAdvice != (k.advice != "") {
		k.t.Errorf("%q in %s: want the advice %q, have\n%s", args, k.domain, k.advice, output)
	}
}

// statuses sends the client's requests: with the literal value, and from the source.
func (k keyTrial) statuses() (all []int) {
	fields := map[string]string{
		"client:ip": "X-Forwarded-For", "request:host": "X-Forwarded-Host", "request:path": "X-Forwarded-Uri",
	}
	for _, value := range []string{k.client, k.source} {
		if value == "" {
			continue
		}
		query := "domain=" + k.domain + "&" + k.key + "=" + url.QueryEscape(value)
		if value == k.source { // an escaped source is a literal value
			query = "domain=" + k.domain + "&" + k.key + "=" + value
		}
		req, err := http.NewRequestWithContext(k.t.Context(), http.MethodGet, k.Region("eu").URL+"/v1/check?"+query, nil)
		if err != nil {
			k.t.Error(err)
			return nil
		}
		if value == k.source {
			req.Header.Set(fields[k.source], k.client)
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			k.t.Error(err)
			return nil
		}
		resp.Body.Close()
		all = append(all, resp.StatusCode)
	}
	return all
}

// judge waits until the region has every change, and then requires that the client is denied, or admitted.
func (k keyTrial) judge(after string, isDenied bool) {
	k.eventually("the change", "true", func() string {
		_, _, stderr := k.run("rules", "get")
		return fmt.Sprint(strings.Contains(stderr, "in force now"))
	})
	want := http.StatusOK
	if isDenied {
		want = http.StatusTooManyRequests
	}
	k.eventually(fmt.Sprintf("%s in %s after %s", k.pair(), k.domain, after), "", func() string {
		for _, status := range k.statuses() {
			if status != want {
				return fmt.Sprint("the status ", status)
			}
		}
		return ""
	})
}

func (k keyTrial) temporaryLimit() {
	k.warned("limits", "set", k.pair(), "0/second", "--for", "1h")
	k.judge("limits set", k.advice == "")
	k.warned("limits", "ls")
	k.warned("explain", k.pair())
	k.askConsole()
	k.warned("limits", "rm", k.pair())
	k.judge("limits rm", false)
	if left := k.command("limits", "ls"); strings.Contains(left, k.key) {
		k.t.Errorf("after limits rm %s: have\n%s", k.pair(), left)
	}
}

// askConsole requires that "Is this denied?" finds the key's limit of 0, and warns as the commands do.
func (k keyTrial) askConsole() {
	if strings.Contains(k.typed, "=") { // in the console's single field, that is how to type two keys
		return
	}
	cluster := console.NewCluster(insecure.NewCredentials(), k.CoordinatorAddr)
	page, err := console.Start("127.0.0.1:0", console.Config{Cluster: cluster})
	if err != nil {
		k.t.Error(err)
		return
	}
	defer page.Close()
	k.eventually("the console on "+k.pair(), "", func() string {
		resp, err := http.Get(page.URL + "console/why?find=" + url.QueryEscape(k.domain+" "+k.pair()))
		if err != nil {
			return err.Error()
		}
		defer resp.Body.Close()
		var answer struct{ Says []string }
		if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
			return resp.Status + ": " + err.Error()
		}
		says := strings.Join(answer.Says, "\n")
		_, warning, isWarned := strings.Cut(says, "Warning: ")
		if !strings.HasPrefix(says, "Denied") || isWarned != (k.advice != "") || !strings.Contains(warning, k.advice) {
			return "the answer " + says
		}
		return ""
	})
}

func (k keyTrial) reset() {
	k.judge("its only request", true)
	k.warned("limits", "reset", k.pair())
	k.judge("limits reset", k.advice != "")
}

func (k keyTrial) customRate() {
	k.warned("customers", "set", k.pair(), "--rate", "0/second")
	k.judge("customers set", k.advice == "")
	k.warned("customers", "get", k.pair())
	k.warned("customers", "set", k.pair(), "--rate", "rule")
	k.judge("--rate rule", false)
}

func (k keyTrial) importedRate() {
	rows := fmt.Sprintf(`[{%q: %q, "rate": "0/second"}]`, k.key, k.typed)
	k.warned("customers", "import", k.file(rows))
	k.judge("customers import", k.advice == "")
	k.warned("customers", "rm", k.pair())
	k.judge("customers rm", false)
}

func (k keyTrial) block() {
	output := k.command("block", k.pair())
	advice := cmp.Or(k.advice, k.blockAdvice)
	reaches := advice == "" || k.blocks
	if !reaches && !strings.Contains(output, advice) {
		k.t.Errorf("block %s: want the advice %q, have\n%s", k.pair(), advice, output)
	}
	k.judge("block", reaches)
	k.command("unblock", k.pair())
	k.judge("unblock", false)
}

func startShopWithDocuments(t *testing.T, documents ...quota.Source) shop {
	t.Helper()
	c, err := quoratetest.Start(t.Context(),
		quoratetest.Config{Documents: documents, Regions: []quoratetest.RegionConfig{{Name: "eu"}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		http.DefaultClient.CloseIdleConnections()
		c.Close()
	})
	return shop{c, t}
}

// Every command either reaches the client whom a value means, or warns. A real request shows which.
func TestEveryCommandReadsEveryValueAlike(t *testing.T) {
	t.Parallel()
	const ample, scarce = "unit: second, requests_per_unit: 1000", "unit: hour, requests_per_unit: 2"
	trials := map[string]struct {
		limit string
		play  func(keyTrial)
	}{
		"temporary": {ample, keyTrial.temporaryLimit},
		"reset":     {scarce, keyTrial.reset},
		"custom":    {ample, keyTrial.customRate},
		"imported":  {ample, keyTrial.importedRate},
		"blocked":   {ample, keyTrial.block},
	}
	var documents []quota.Source
	for domain, trial := range trials {
		documents = append(documents, quota.Source{Name: domain, Text: fmt.Sprintf(readingRules, domain, trial.limit)})
	}
	// A cluster rolls out one change at a time, so each value gets its own. They mostly wait, and so all run at once.
	var values sync.WaitGroup
	for i, v := range typedValues {
		values.Go(func() {
			t.Run(fmt.Sprint(i), func(t *testing.T) {
				s := startShopWithDocuments(t, documents...)
				var playing sync.WaitGroup
				for domain, trial := range trials {
					playing.Go(func() { trial.play(keyTrial{s, v, domain}) })
				}
				playing.Wait()
			})
		})
	}
	values.Wait()
}

const customRateRules = `
domain: shop
enforcement: local_first
descriptors:
- {key: ip, rate_limit: {unit: minute, requests_per_unit: 60}}
- {key: secret, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 60}}
- key: host
  rate_limits:
  - {name: burst, unit: minute, requests_per_unit: 60}
  - {name: monthly, unit: month, requests_per_unit: 1000, quota: {enforcement: strict}}
- key: plan
  value: pro
  descriptors:
  - key: site
    rate_limits:
    - {name: burst, unit: minute, requests_per_unit: 60}
    - {name: monthly, unit: month, requests_per_unit: 1000, quota: {enforcement: strict, counter: plan}}
`

// rates returns the keys and rates that customers ls shows.
func (s shop) rates() string {
	var list struct {
		Customers []struct {
			Account, Rate string
		}
	}
	s.read(&list, "customers", "ls", "--domain", "shop")
	var all []string
	for _, c := range list.Customers {
		if c.Rate != "" {
			all = append(all, strings.TrimPrefix(c.Account, "shop|")+" "+c.Rate)
		}
	}
	return strings.Join(all, "; ")
}

func TestACustomRateLimitIsOneThingInAllItsReadings(t *testing.T) {
	t.Parallel()
	s := startShopWithDocuments(t, quota.Source{Name: "shop", Text: customRateRules})
	listed := func(want string) {
		t.Helper()
		if have := s.rates(); have != want {
			t.Errorf("have the list %q, want %q", have, want)
		}
	}
	export := func() string {
		_, out, _ := s.run("customers", "ls", "--domain", "shop", "-o", "csv")
		return s.file(out)
	}

	// It is listed once, with its reason, and a neighbour in the /64 takes the alias over.
	s.expect(cli.OK, "customers set ip=2001:db8::5 --rate 100/minute --reason contract-17", "ip=2001:db8::/64")
	s.expect(cli.OK, "customers get ip=2001:db8::5", "because: contract-17")
	s.expect(cli.OK, "customers get ip=2001:db8::/64", "100/minute")
	listed("ip=2001:db8::5 100/minute")
	s.expect(cli.OK, "customers set ip=2001:db8::6 --rate 200/minute", "no longer has its custom rate limit of 100/minute")
	s.expect(cli.OK, "customers get ip=2001:db8::5", "which has the custom rate limit 200/minute")
	s.expect(cli.OK, "customers import "+export(), "2 customers: 0 new, 0 changed, 2 unchanged")
	s.expect(cli.OK, "customers rm ip=2001:db8::/64", "was removed")
	listed("ip=2001:db8::5 100/minute")
	s.expect(cli.OK, "customers rm ip=2001:db8::5", "was removed")

	// In an import, a row for the alias itself wins.
	rows := s.file("ip,rate\n2001:db8::5,100/minute\n2001:db8::/64,300/minute\n")
	s.expect(cli.OK, "customers import --reason migration "+rows, "2 new")
	listed("ip=2001:db8::/64 300/minute; ip=2001:db8::5 100/minute")
	s.expect(cli.OK, "customers import "+rows, "keeps the custom rate limit 300/minute")
	s.expect(cli.OK, "customers get ip=2001:db8::/64", "because: migration")
	s.expect(cli.OK, "customers rm ip=2001:db8::5", "was removed")
	listed("")

	// A digest reaches the alias of a hashed value, and so does an erasure.
	s.expect(cli.OK, "customers set secret=/two/ --rate 100/minute", "is set")
	digest := strings.Fields(s.rates())[0]
	s.expect(cli.OK, "customers set "+digest+" --rate 200/minute", "is set")
	s.expect(cli.OK, "customers get secret=/two", "200/minute")
	s.expect(cli.OK, "customers erase --yes secret=/two/", "limits 2")
	listed("")

	// A record keeps its key and its warning. A counter's customer needs no plan key.
	s.expect(cli.OK, "customers set host=shop.test --limit 5", "the record is set")
	s.expect(cli.OK, "customers set host=Shop.Test --rate 100/minute", "which has a record of its own")
	listed("host=Shop.Test#monthly 100/minute")
	s.expect(cli.OK, "customers get host=shop.test", "100/minute")
	s.expect(cli.OK, "customers set site=Shop.Test --rate 100/minute", "site=shop.test")
	s.expect(cli.OK, "customers set host=*.shop.test --limit 5", "is not a wildcard")

	for line, want := range map[string]string{
		"limits set ip=192.0.2.1 300/minute":              "customers set --domain shop ip=192.0.2.1 --rate 300/minute",
		"limits set host=a 5000/month":                    "customers set --domain shop host=a --limit 5000",
		"limits set ip=192.0.2.1 unlimited --for 1h":      "unlimited: true",
		"limits rm host=Shop.Test":                        "customers set --rate rule",
		"customers set ip=192.0.2.1 --limit 300":          "customers set --rate 60/minute",
		"customers set ip=192.0.2.1 --limit 300/minute":   "use --rate 300/minute",
		"customers set host=a --rate 5000/month":          "--limit 5000",
		"customers set host=a --rate 100/minute --for 1h": "use quoratectl limits set",
		"customers rm ip=192.0.2.1":                       "limits rm",
	} {
		s.expect(cli.Usage, line, want)
	}

	// A custom rate needs no budget, so the error for a mistyped key or domain mentions none.
	for _, customer := range []string{"--domain shop ipp=192.0.2.1", "--domain shp ip=192.0.2.1"} {
		_, _, have := s.run(strings.Fields("customers set --rate 5/minute " + customer)...)
		if !strings.Contains(have, "did you mean") || strings.Contains(have, "budget") {
			t.Errorf("%s: have %q", customer, have)
		}
	}
}
