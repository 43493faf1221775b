//go:build years && linux && amd64

package years

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// object is the body of a request.
type object = map[string]any

// account names a customer in a domain whose descriptors have one key.
type account struct{ domain, key, value string }

func (a account) String() string { return a.key + "=" + a.value }

// call posts a body, or gets the URL if it is nil. It decodes a 200 or 429 into result, and fails on other statuses.
// Each call has its own connection, because a step of the clock ends idle ones.
func call(config *tls.Config, url string, body object, result any) (status int, err error) {
	method := http.MethodGet
	var content []byte
	if body != nil {
		method = http.MethodPost
		content, _ = json.Marshal(body) // it has only plain values
	}
	req, err := http.NewRequest(method, url, bytes.NewReader(content))
	if err != nil {
		return 0, err
	}
	req.Header.Set("Content-Type", "application/json")
	if config == nil {
		req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
	}
	client := http.Client{Timeout: time.Minute}
	client.Transport = &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}
	resp, err := client.Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusTooManyRequests {
		text, _ := io.ReadAll(resp.Body)
		return resp.StatusCode, fmt.Errorf("%s %s: %s %s", url, content, resp.Status, text)
	}
	return resp.StatusCode, json.NewDecoder(resp.Body).Decode(result)
}

// callAPI calls the billing API once.
func (c *cluster) callAPI(identity, path string, body object, result any) error {
	pair, err := tls.LoadX509KeyPair(c.certFile(identity, ".crt"), c.certFile(identity, ".key"))
	harness.Must(c.t, err)
	config := &tls.Config{
		Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool(), ServerName: "localhost", Time: c.now,
	}
	config.RootCAs.AppendCertsFromPEM([]byte(harness.Read(c.t, c.certFile("ca", ".crt"))))
	_, err = call(config, "https://"+c.apiAddr+path, body, result)
	return err
}

// change posts to /v1/customers/VERB until that succeeds.
func (c *cluster) change(verb string, a account, body object) {
	c.t.Helper()
	body["domain"] = a.domain
	body["keys"] = object{a.key: a.value}
	c.await("the billing API answers", func() error {
		return c.callAPI(billingSystem, "/v1/customers/"+verb, body, &object{})
	})
}

func (c *cluster) topUp(a account, amount int) {
	c.t.Helper()
	c.change("top-up", a, object{"amount": amount, "id": fmt.Sprint("order-", c.now().UnixMicro())})
}

// span is a billing period, in UTC.
type span struct{ Start, End time.Time }

func (s span) String() string {
	return s.Start.Format(time.RFC3339) + " to " + s.End.Format(time.RFC3339)
}

type amounts struct {
	Charged     float64
	FromBalance float64 `json:"from_balance"`
}

type export struct {
	Rows        []exportRow
	Warnings    []string
	AwayRegions []string `json:"away_regions"`
	NextPage    string   `json:"next_page"`
}

type exportRow struct {
	Keys   map[string]string
	Budget string
	Closed bool
	Period struct {
		span
		amounts
		Unplaced float64
	}
}

func accountOf(domain string, keys map[string]string) account {
	for key, value := range keys {
		return account{domain, key, value}
	}
	return account{domain: domain}
}

func (c *cluster) export(domain, period string) (e export) {
	c.t.Helper()
	c.await("the export succeeds", func() error {
		return c.callAPI(billingSystem, "/v1/usage?domain="+domain+"&period="+period, nil, &e)
	})
	if e.NextPage != "" {
		c.t.Fatalf("the few accounts of %s have grown beyond one page", domain)
	}
	return e
}

// periodsOf returns a customer's rows of the export.
func (c *cluster) periodsOf(a account) []exportRow {
	return slices.DeleteFunc(c.export(a.domain, "all").Rows, func(r exportRow) bool { return r.Keys[a.key] != a.value })
}

// totalOf adds up a customer's periods.
func (c *cluster) totalOf(a account) (sum amounts) {
	for _, r := range c.periodsOf(a) {
		sum.Charged += r.Period.Charged
		sum.FromBalance += r.Period.FromBalance
	}
	return sum
}

// decision is an agent's answer to a check.
type decision struct {
	admitted    bool
	Reason      string
	RetryAfter  float64 `json:"retry_after_s"`
	Reservation string
}

func (d decision) wait() time.Duration { return time.Duration(d.RetryAfter * float64(time.Second)) }

func (a account) request(hits int) object {
	return object{"domain": a.domain, "descriptors": []object{{a.key: a.value}}, "hits": hits}
}

// errorf fails the test with the date. It and the functions below can be called concurrently.
func (c *cluster) errorf(format string, args ...any) {
	c.t.Helper()
	c.t.Errorf("%s: %s", c.now().Format(time.DateTime), fmt.Sprintf(format, args...))
}

func (c *cluster) check(region string, request object) (d decision) {
	c.t.Helper()
	status, err := call(nil, c.regions[region].url+"/v1/check", request, &d)
	if err != nil {
		c.errorf("%v", err)
	}
	d.admitted = status == http.StatusOK
	return d
}

// wantAdmitted sends a request like a client who obeys Retry-After, but does not wait for another period.
func (c *cluster) wantAdmitted(region string, request object) decision {
	c.t.Helper()
	deadline := time.Now().Add(harness.Patience)
	for {
		d := c.check(region, request)
		if d.admitted {
			return d
		}
		if d.wait() == 0 || d.wait() > time.Until(deadline) {
			c.errorf("%s denies %v: %+v", region, request, d)
			return d
		}
		time.Sleep(d.wait())
	}
}

func (c *cluster) wantDenied(region string, request object) decision {
	c.t.Helper()
	d := c.check(region, request)
	if d.admitted {
		c.errorf("%s admits %v", region, request)
	}
	return d
}

func (c *cluster) settle(region, reservation string, actual int) {
	c.t.Helper()
	body := object{"reservation": reservation, "actual": actual}
	err := harness.Retry(func() error {
		_, err := call(nil, c.regions[region].url+"/v1/settle", body, &object{})
		return err
	})
	if err != nil {
		c.errorf("%v", err)
	}
}
