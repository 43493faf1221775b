//go:build gateways

package gateways

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/sim/traffic"
)

// The keys of rules/api.yaml and a path, with limits that get nothing back during a test.
const replayedRules = `domain: api
enforcement: local_first
descriptors:
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 6}}
  - {key: anonymous, descriptors: [{key: remote_address, rate_limit: {unit: hour, requests_per_unit: 3}}]}
  - {key: remote_address, rate_limit: {unit: hour, requests_per_unit: 20}}
  - {key: path, value: /search, rate_limit: {unit: hour, requests_per_unit: 2}}
`

// visit is a request that a client repeats. Only one key can deny it.
type visit struct {
	key                         string // as a replay names it
	address, method, path, user string
	times                       int
}

var visits = []visit{
	{"user=ann", "127.0.75.1", "GET", "/items?page=2", "ann", 8},
	{"anonymous=true, remote_address=127.0.75.2", "127.0.75.2", "GET", "/items?page=2", "", 7},
	{"anonymous=true, remote_address=127.0.75.3", "127.0.75.3", "OPTIONS", "/items", "", 8},
	{"remote_address=127.0.75.4", "127.0.75.4", "OPTIONS", "/items", "", 23},
	{"path=/search", "127.0.75.5", "GET", "/search?q=1", "bob", 5},
	{"path=/search", "127.0.75.6", "GET", "/search", "cy", 3},
}

// loggingSetups returns samples that also send the path, and write an access log. Their text formats are the default
// ones, with user=… at the end.
func loggingSetups(t *testing.T, dir string) []setup {
	t.Helper()
	file := func(name string) string { return filepath.Join(dir, name) }
	const address, addressAndPath = "%3Dclient:ip", "%3Dclient:ip&descriptor=path%3Drequest:path"

	envoy := func(name, pathEntry string) setup {
		const last = "- actions: [{remote_address: {}}]\n"
		const indent = "                            "
		s := envoySetup().with(last, last+indent+strings.ReplaceAll(pathEntry, "\n", "\n"+indent)+"\n",
			"stat_prefix: ingress", `stat_prefix: ingress
                access_log:
                  - name: file
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog
                      path: `+file(name)+`
                      log_format: {text_format_source: {inline_string: `+fmt.Sprintf("%q", envoyFormat)+`}}`)
		s.name = name
		s.sample.more += " --file-flush-interval-msec 50"
		return s
	}
	traefik := traefikSetup(t).with(address, addressAndPath)
	traefik.sample.more += " --accesslog.format=json --accesslog.fields.headers.defaultmode=keep --accesslog.filepath=" +
		file("traefik") + " --accesslog.filters.statuscodes=200,429"
	return []setup{
		envoy("envoy", `- actions: [{request_headers: {header_name: ":path", descriptor_key: path}}]`),
		envoy("envoy without the query", pathEntryOfThePage(t)),
		nginxSetup().with(address, addressAndPath,
			"upstream quorate", "log_format users '"+nginxFormat+"';\nupstream quorate",
			":10080;", ":10080; access_log "+file("nginx")+" users;"),
		haproxySetup().with(address, addressAndPath,
			`["X-User"] = user,`, `["X-User"] = user, ["X-Forwarded-Uri"] = {txn.sf:url()},`,
			"lua-load", "log stdout format raw local0\n  lua-load",
			"frontend web", "frontend web\nlog global\nlog-format '"+haproxyFormat+"'\n"+
				"http-request set-var(txn.user) req.fhdr(x-user)").writingTo(file("haproxy")),
		caddySetup().with(address, addressAndPath,
			"invoke quorate", "log {\noutput file "+file("caddy")+"\n}\ninvoke quorate"),
		traefik,
	}
}

const (
	envoyFormat = `[%START_TIME%] "%REQ(:METHOD)% %REQ(X-ENVOY-ORIGINAL-PATH?:PATH)% %PROTOCOL%" %RESPONSE_CODE% ` +
		`%RESPONSE_FLAGS% %BYTES_RECEIVED% %BYTES_SENT% %DURATION% %RESP(X-ENVOY-UPSTREAM-SERVICE-TIME)% ` +
		`"%REQ(X-FORWARDED-FOR)%" "%REQ(USER-AGENT)%" "%REQ(X-REQUEST-ID)%" "%REQ(:AUTHORITY)%" "%UPSTREAM_HOST%" ` +
		"user=%REQ(X-USER)%\n"
	nginxFormat = `$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" ` +
		`"$http_user_agent" user=$http_x_user`
	haproxyFormat = `%ci:%cp [%tr] %ft %b/%s %TR/%Tw/%Tc/%Tr/%Ta %ST %B %CC %CS %tsc %ac/%fc/%bc/%sc/%rc %sq/%bq ` +
		`%hr %hs %{+Q}r user=%[var(txn.user)]`
)

// writingTo returns the setup with its standard output in a file.
func (s setup) writingTo(file string) setup {
	s.sample.more += " >" + file
	return s
}

// pathEntryOfThePage returns the entry with which docs/gateways.md lets Envoy send a path without its query.
func pathEntryOfThePage(t *testing.T) string {
	t.Helper()
	const page = "../docs/gateways.md"
	blocks := harness.Blocks(page, harness.Read(t, page))
	i := slices.IndexFunc(blocks, func(b harness.Block) bool { return strings.Contains(b.Text, "descriptor_key: path") })
	if i < 0 {
		t.Fatalf("%s does not say how Envoy sends a path", page)
	}
	return strings.TrimSpace(blocks[i].Text)
}

// A replay of the log that a real gateway has written denies the same keys as often as that gateway did.
func TestGatewayLogsPredictTheirDenials(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, s := range loggingSetups(t, dir) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			agents := startAgents(t, folderWith(t, replayedRules), 1, net.Listen)
			url := s.start(t, agents, application(t, allowOrigin(pageOrigin)))
			sent, denied := sendVisits(t, url)
			want := map[string]int{visits[0].key: 2, visits[1].key: 4, visits[3].key: 3, "path=/search": 6}
			if !maps.Equal(denied, want) {
				t.Errorf("the gateway denies %v, want %v", denied, want)
			}

			log := filepath.Join(dir, s.name)
			report := s.replay(t, log, sent)
			predicted := map[string]int{}
			for _, k := range report.Keys {
				predicted[k.Key] = k.Denied
			}
			if !maps.Equal(predicted, denied) || report.Requests != sent+1 { // one request has waited for the gateway
				t.Errorf("of %d requests, the gateway denies %v; of %d, the replay denies %v\n%q\n%.2000s", sent+1, denied,
					report.Requests, predicted, report.Warnings, harness.Read(t, log))
			}
		})
	}
}

// sendVisits returns how many requests it has sent, and how many were denied for each key.
func sendVisits(t *testing.T, url string) (sent int, denied map[string]int) {
	t.Helper()
	denied = map[string]int{}
	for _, v := range visits {
		client := from(t, v.address)
		fields := []string{"Origin", pageOrigin}
		if v.user != "" {
			fields = append(fields, "X-User", v.user)
		}
		if v.method == http.MethodOptions {
			fields = append(fields, "Access-Control-Request-Method", http.MethodGet)
		}
		for range v.times {
			sent++
			if status, _ := client.send(v.method, url+v.path, fields...); status == http.StatusTooManyRequests {
				denied[v.key]++
			}
		}
	}
	return sent, denied
}

// replay waits until the log has all visits, and replays it.
func (s setup) replay(t *testing.T, log string, sent int) *traffic.Report {
	t.Helper()
	harness.Await(t, s.name+" has logged all requests", func() error {
		logged := 0
		for line := range strings.Lines(harness.Read(t, log)) {
			if isVisit(line) {
				logged++
			}
		}
		if logged < sent {
			return fmt.Errorf("have %d of %d", logged, sent)
		}
		return nil
	})
	report, err := traffic.Play(t.Context(), traffic.Options{
		Rules:     []quota.Source{{Name: "api.yaml", Text: replayedRules}},
		Inputs:    []traffic.Input{{Region: "us", File: log}},
		AsWritten: s.name == "envoy", // it sends the header :path
	})
	harness.Must(t, err)
	return report
}

// isVisit reports whether a line is complete, and of a visit rather than of the gateway's check for it.
func isVisit(line string) bool {
	return strings.Contains(line, "127.0.75.") && !strings.Contains(line, "/v1/check") && strings.HasSuffix(line, "\n")
}
