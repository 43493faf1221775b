//go:build gateways

package gateways

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// withoutRefill replaces the unit of the sample's limit.
const withoutRefill = "unit: year\n      quota: {algorithm: fixed_window}"

// callModel sends a request for a team, and returns the status and what the team had left. It abandons a stream.
func callModel(t *testing.T, url, team, route, body string) (status, left int) {
	t.Helper()
	method, path, _ := strings.Cut(route, " ")
	req, err := http.NewRequestWithContext(t.Context(), method, url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-Team", team)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if resp.Header.Get("Content-Type") != "text/event-stream" {
		_, _ = io.Copy(io.Discard, resp.Body)
	}
	left, err = strconv.Atoi(resp.Header.Get("X-RateLimit-Remaining"))
	if err != nil {
		t.Fatalf("%s: no agent was asked: %s %v", route, resp.Status, resp.Header)
	}
	return resp.StatusCode, left
}

// storingModel has the same usage in each answer, also in a stored one. Its streams never end, and report 0.
func storingModel(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if !strings.Contains(string(body), "stream") {
		fmt.Fprintf(w, `{"usage": {"total_tokens": %d}}`, answerTokens)
		return
	}
	w.Header().Set("Content-Type", "text/event-stream")
	fmt.Fprint(w, `data: {"usage": {"total_tokens":0}}`, "\n\n")
	_ = http.NewResponseController(w).Flush()
	<-r.Context().Done()
}

// Attachments have a flat estimate, and stored answers are free. Two of the region's three agents are down.
func TestGatewayEnvoyChargesOnlyWhatModelsDo(t *testing.T) {
	const chat, responses, attachment = "POST /v1/chat/completions", "POST /v1/responses", 1000
	rules := strings.Replace(textOf(t, "rules/models.yaml"), "unit: minute", withoutRefill, 1)
	agent := startAgents(t, folderWith(t, rules), 1, net.Listen)[0]
	down := func() string { return strings.Replace(secondAgent, "8080", harness.FreePort(t), 1) }
	envoy := samples[0]
	envoy.files = []string{"envoy/models.yaml"}
	envoy.edit = append([]string{agentEndpoints, agentEndpoints + down() + down()}, envoy.edit...)
	url := envoy.start(t, agent.http, agent.grpc, application(t, storingModel))

	fill := strings.NewReplacer("BASE64", strings.Repeat(`R0lG+\/9`, 200_000), "GENES", strings.Repeat("GATC", 5000))
	stream := func(part string) string { return `{"stream": true, "messages": [{"content": [` + part + `]}]}` }
	for _, c := range []struct {
		name, route, body string
		status, tokens    int
	}{
		{"an image", chat, stream(`{"image_url": {"url": "data:image\/gif;base64,BASE64"}}`), 200, attachment},
		{"a sound", chat, stream(`{"input_audio": {"data": "BASE64", "format": "mp3"}}`), 200, attachment},
		{"a linked video", chat, stream(`{"video_url": {"url": "https://example.com/a.mp4"}}`), 200, attachment},
		{"a file", responses, stream(`{"text": "\"{\\", "file_data": "data:;base64,BASE64"}`), 200, attachment},
		{"an unknown type", chat, stream(`{"meshes": ["BASE64", "BASE64"]}`), 200, 2 * attachment},
		{"an upload", "POST /v1/audio/transcriptions", "--stream\r\nBASE64", 200, attachment},
		{"text like base64", chat, stream(`{"text": "GENES"}`), 200, 5000},
		{"a stored response", "GET /v1/responses/resp_7", "", 200, 0},
		{"stored completions", "GET /v1/chat/completions?limit=5", "", 200, 0},
		{"new metadata", chat + "/chatcmpl-7", `{"metadata": {}}`, 200, 0},
		{"a cancellation", responses + "/resp_7/cancel", "", 200, 0},
		{"a query like a free path", responses + "?a=/cancel", "{}", 200, answerTokens},
		{"background", responses, `{"tools": [{}], "b\u0061ckground" : true}`, 400, 0},
		{"foreground", responses, `{"background": false, "tools": [{"background": true}]}`, 200, answerTokens},
		{"an image's background", "POST /v1/images/generations", `{"background": "opaque"}`, 200, answerTokens},
		{"a batch", "POST /v1/batches", "{}", 400, 0},
	} {
		_, before := callModel(t, url, c.name, "HEAD /", "")
		if status, _ := callModel(t, url, c.name, c.route, fill.Replace(c.body)); status != c.status {
			t.Errorf("%s: have status %d, want %d", c.name, status, c.status)
		}
		// Charges arrive after their answers. A later one shows that a cost of 0 is not just late.
		callModel(t, url, c.name, responses, "{}")
		var have int
		harness.Await(t, c.name+" is charged", func() error {
			_, left := callModel(t, url, c.name, "HEAD /", "")
			have = before - left - answerTokens
			if have < c.tokens-1 {
				return fmt.Errorf("have %d tokens, want %d", have, c.tokens)
			}
			return nil
		})
		if have > c.tokens+40 { // for the JSON around an attachment
			t.Errorf("%s: have %d tokens, want %d", c.name, have, c.tokens)
		}
	}
}
