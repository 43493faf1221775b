package operations

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const markedSecret = "skLive51Hq7canary9ZrT2xYw8"

// keyedPlans has what the install guide's rules lack: a budget, a meter and a ban.
const keyedPlans = `domain: plans
enforcement: local_first
descriptors:
- key: api_key
  rate_limits:
  - {name: plan, unit: year, requests_per_unit: 1000, quota: {enforcement: local_first}}
  - {name: billed, unit: year, quota: {meter: true}}
  - name: rate
    unit: hour
    requests_per_unit: 50
    quota: {ban: {denials_per_second: 1, after: 1s, within: 1m, for: 1h}}
- key: client
  detailed_metric: true
  rate_limit: {unit: year, requests_per_unit: 1000, quota: {enforcement: local_first}}
- key: trial
  shadow_mode: true
  detailed_metric: true
  rate_limit: {unit: year, requests_per_unit: 1000, quota: {enforcement: local_first}}
`

func TestAnAPIKeyIsKeptNowhere(t *testing.T) {
	t.Parallel()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}})
	redis := redistest.Run(t).URL()
	recordRedis(t, redis, filepath.Join(c.Dir, "redis-commands"))
	var shown strings.Builder // all that commands and agents answer
	ctl := func(args ...string) {
		stdout, stderr, err := harness.Output(c.Command(args...))
		harness.Must(t, err)
		fmt.Fprintf(&shown, "%s\n%s%s", args[0], stdout, stderr)
	}
	harness.Write(t, c.Dir, "rules/shop.yaml", installGuideRules(t))
	harness.Write(t, c.Dir, "rules/plans.yaml", keyedPlans)
	ctl("cluster", "status", "--wait", "3m")
	ctl("rules", "apply", filepath.Join(c.Dir, "rules"))
	agent := startTracedAgent(t, c, redis)
	harness.AwaitReady(t, agent.URL())

	const key = "api_key=" + markedSecret
	for _, domain := range []string{"shop", "plans"} {
		var reservation string
		harness.Await(t, "a reservation", func() error {
			const check = `{"domain": %q, "descriptors": [{"api_key": %q}], "hits": 9, "reserve": true}`
			body, answer := post(t, agent.URL()+"/v1/check", fmt.Sprintf(check, domain, markedSecret))
			shown.WriteString(body)
			reservation = answer.Reservation
			return expect(reservation != "", body)
		})
		body, answer := post(t, agent.URL()+"/v1/settle", `{"actual": 2, "reservation": "`+reservation+`"}`)
		harness.Must(t, expect(answer.Refunded == 7, body))
		shown.WriteString(body)
	}
	awaitBlocked := func(domain string) {
		harness.Await(t, "the key is blocked in "+domain, func() error {
			resp := agent.Check(t, "hits=20&domain="+domain+"&"+key)
			fmt.Fprint(&shown, resp)
			return expect(strings.Contains(resp.Body, `"blocked"`), resp.Body)
		})
	}
	awaitBlocked("plans") // by a ban
	ctl("customers", "set", "--domain", "shop", key, "--rate", "500/minute")
	ctl("customers", "set", "--domain", "plans", key, "--budget", "plan", "--limit", "2000")
	ctl("limits", "set", "--domain", "shop", key, "900/minute", "--for", "1h")
	ctl("block", "--domain", "shop", fmt.Sprintf("api_key==%X", sha256.Sum256([]byte(markedSecret))))
	awaitBlocked("shop")
	_, refusal, err := harness.Output(c.Command("block", "--domain", "shop", "api_key=="+markedSecret))
	harness.Must(t, expect(err != nil && strings.Contains(string(refusal), "32 or 64"), string(refusal)))
	shown.Write(refusal)

	// As a bearer token under harmless names, also where a block denies the request before any rule.
	ctl("block", "--domain", "plans", "ip=192.0.2.1")
	for query, want := range map[string]string{
		"client=request:bearer":                           "hash_value",
		"trial=request:bearer":                            `"allowed":true`,
		"client=request:bearer&ip=192.0.2.1":              `"blocked"`,
		"client=request:bearer&descriptor=ip%3D192.0.2.1": `"blocked"`,
	} {
		harness.Await(t, query, func() error {
			target := agent.URL() + "/v1/check?domain=plans&body=true&" + query
			resp := harness.Get(t, target, "Authorization", "Bearer "+markedSecret)
			fmt.Fprint(&shown, resp)
			return expect(strings.Contains(resp.Body, want), resp.Body)
		})
	}
	harness.Await(t, "the leader knows the denial", func() error {
		stdout, stderr, _ := harness.Output(c.Command("explain", "--domain", "plans", "ip=192.0.2.1"))
		text := string(stdout) + string(stderr)
		shown.WriteString(text)
		return expect(strings.Contains(text, "client="), text)
	})
	for _, command := range []string{
		"top", "leases ls", "limits ls", "blocks", "customers ls --domain shop", "customers ls --domain plans",
		"usage --domain plans", "rules get", "rules history",
	} {
		ctl(strings.Fields(command)...)
	}
	ctl("cluster", "backup", filepath.Join(c.Dir, "backup.json"))
	for _, page := range []string{agent.AdminAddr + "/metrics", c.Coordinators[0].AdminAddr + "/metrics"} {
		shown.WriteString(harness.Get(t, "http://"+page).Body)
	}
	agent.Stop(t) // which sends the last spans
	harness.Write(t, c.Dir, "shown", shown.String())
	harness.Write(t, c.Dir, "logs", agent.Log(t)+c.Coordinators[0].Log(t))

	if have := filesWith(t, c.Dir, encodingsOf(markedSecret)...); len(have) > 0 {
		t.Errorf("the secret is in %v", have)
	}
	// The search must be able to find something.
	hashed := filesWith(t, c.Dir, rules.Digest(markedSecret))
	for _, want := range []string{"backup.json", "data", "logs", "redis-commands", "shown"} {
		if !slices.Contains(hashed, want) {
			t.Errorf("the digest is in %v, and not in %s", hashed, want)
		}
	}
	if have := filesWith(t, c.Dir, "shop/api_key"); !slices.Contains(have, "traces") {
		t.Error("no span names the rule")
	}
}

func installGuideRules(t *testing.T) string {
	const page = "../docs/install.md"
	blocks := harness.Blocks(page, harness.Read(t, page))
	i := slices.IndexFunc(blocks, func(b harness.Block) bool { return strings.Contains(b.Text, "domain: shop") })
	if i < 0 {
		t.Fatal("the install guide has no rules")
	}
	return blocks[i].Text
}

func expect(ok bool, have string) error {
	if !ok {
		return fmt.Errorf("have %s", have)
	}
	return nil
}

type agentAnswer struct {
	Reservation string `json:"reservation"`
	Refunded    int    `json:"refunded"`
}

func post(t *testing.T, target, request string) (body string, answer agentAnswer) {
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, target, strings.NewReader(request))
	harness.Must(t, err)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
	resp, err := http.DefaultClient.Do(req)
	harness.Must(t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	harness.Must(t, err)
	harness.Must(t, json.Unmarshal(text, &answer))
	return string(text), answer
}

// recordRedis writes every command that a Redis gets into a file, until the test ends.
func recordRedis(t *testing.T, redisURL, path string) {
	u, err := url.Parse(redisURL)
	harness.Must(t, err)
	conn, err := net.Dial("tcp", u.Host)
	harness.Must(t, err)
	file := createFile(t, path)
	t.Cleanup(func() { conn.Close() })
	_, err = io.WriteString(conn, "MONITOR\r\n")
	harness.Must(t, err)
	go io.Copy(file, conn) // until conn is closed
}

// startTracedAgent starts an agent that logs denials, and whose spans go into the cluster's file `traces`.
func startTracedAgent(t *testing.T, c *harness.Cluster, redisURL string) *harness.Agent {
	file := createFile(t, filepath.Join(c.Dir, "traces"))
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(file, r.Body) }))
	t.Cleanup(server.Close)
	env := []string{"OTEL_EXPORTER_OTLP_ENDPOINT=" + server.URL, "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf"}
	a := &harness.Agent{HTTPAddr: harness.Address(t), AdminAddr: harness.Address(t)}
	a.Process = harness.Background(t, env, "quorate-agent", "--region", "us", "--coordinators", c.Endpoints,
		"--redis", redisURL, harness.PatientRedis, "--denial-log", "100", "--grpc-addr", harness.Address(t),
		"--http-addr", a.HTTPAddr, "--admin-addr", a.AdminAddr, "--client-token-file", filepath.Join(c.Dir, "token"))
	return a
}

func createFile(t *testing.T, path string) *os.File {
	file, err := os.Create(path)
	harness.Must(t, err)
	t.Cleanup(func() { file.Close() })
	return file
}

// encodingsOf returns what a text with a secret would contain: as it is, in hexadecimal, or in base64 at any offset.
func encodingsOf(secret string) []string {
	inHex := hex.EncodeToString([]byte(secret))
	all := []string{secret, strings.ToLower(secret), inHex, strings.ToUpper(inHex)}
	for offset := range 3 {
		rest := secret[offset:]
		groups := []byte(rest[:len(rest)/3*3])
		all = append(all, base64.StdEncoding.EncodeToString(groups), base64.URLEncoding.EncodeToString(groups))
	}
	return all
}

// filesWith returns the entries of a directory in or below which a file contains one of the texts.
func filesWith(t *testing.T, dir string, texts ...string) (found []string) {
	files := os.DirFS(dir)
	harness.Must(t, fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := fs.ReadFile(files, path)
		whole := string(content)
		if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(whole, text) }) {
			top, _, _ := strings.Cut(path, "/")
			found = append(found, top)
		}
		return err
	}))
	return found
}
