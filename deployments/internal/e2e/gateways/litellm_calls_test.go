//go:build gateways

package gateways

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// hookBooks adds up what agents have done for the hook, by organisation.
type hookBooks struct {
	mu                sync.Mutex
	reserved, charged map[string]int
	owners            map[string]string // of reservations
}

func newHookBooks() *hookBooks {
	return &hookBooks{reserved: map[string]int{}, charged: map[string]int{}, owners: map[string]string{}}
}

// relay returns a URL in front of an agent. It sends each settlement twice, as a network can.
func (b *hookBooks) relay(t *testing.T, agent string) string {
	t.Helper()
	target, err := url.Parse(agent)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.NewSingleHostReverseProxy(target)
	return application(t, func(w http.ResponseWriter, r *http.Request) {
		question, _ := io.ReadAll(r.Body)
		send := func() *httptest.ResponseRecorder {
			answer := httptest.NewRecorder()
			r.Body = io.NopCloser(bytes.NewReader(question))
			proxy.ServeHTTP(answer, r)
			b.note(question, answer.Body.Bytes())
			return answer
		}
		answer := send()
		if r.URL.Path == "/v1/settle" {
			answer = send()
		}
		maps.Copy(w.Header(), answer.Header())
		w.WriteHeader(answer.Code)
		_, _ = w.Write(answer.Body.Bytes())
	})
}

func (b *hookBooks) note(question, answer []byte) {
	var both struct {
		Descriptors             []map[string]string
		Reservation             string
		Allowed                 bool
		Hits, Charged, Refunded int
	}
	if json.Unmarshal(question, &both) != nil || json.Unmarshal(answer, &both) != nil {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(both.Descriptors) > 0 {
		b.owners[both.Reservation] = both.Descriptors[0]["organisation"]
	}
	owner := b.owners[both.Reservation]
	if both.Allowed {
		b.reserved[owner] += both.Hits
		b.charged[owner] += both.Hits
	}
	b.charged[owner] += both.Charged - both.Refunded
}

// span is the least and the most that is right.
type span [2]int

func exactly(n int) span { return span{n, n} }

// about allows for the roles and markers around a prompt.
func about(n int) span { return span{n, n + 40} }

// await waits until an organisation has reserved so much in all, and is charged so much. It returns the charge.
func (b *hookBooks) await(t *testing.T, organisation string, reserved, charged span) (have int) {
	t.Helper()
	harness.Await(t, "the books of "+organisation+" are right", func() error {
		b.mu.Lock()
		defer b.mu.Unlock()
		have = b.charged[organisation]
		if r := b.reserved[organisation]; r < reserved[0] || r > reserved[1] || have < charged[0] || have > charged[1] {
			return fmt.Errorf("have %d reserved and %d charged, want %v and %v", r, have, reserved, charged)
		}
		return nil
	})
	return have
}

// customer calls a proxy with a key that has only an organisation.
type customer struct {
	t           *testing.T
	proxy, name string
}

func (c customer) send(ctx context.Context, route, body string) (*http.Response, error) {
	method, path, _ := strings.Cut(route, " ")
	req, err := http.NewRequestWithContext(ctx, method, c.proxy+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+c.name+"//")
	req.Header.Set("Content-Type", "application/json")
	return http.DefaultClient.Do(req)
}

// call wants a status, and returns the id in the answer and its header. It leaves streams that do not end.
func (c customer) call(route, body string, status int) (id string, header http.Header) {
	c.t.Helper()
	ctx, leave := context.WithCancel(c.t.Context())
	defer leave()
	if strings.Contains(body, "SILENT") {
		go func() {
			<-asked
			leave()
		}()
	}
	resp, err := c.send(ctx, route, body)
	if ctx.Err() != nil {
		goOn <- struct{}{}
		return "", nil
	}
	if err != nil {
		c.t.Fatal(err)
	}
	defer resp.Body.Close()
	var text []byte
	for words, lines := 0, bufio.NewScanner(resp.Body); lines.Scan(); {
		text = append(text, lines.Bytes()...)
		if !bytes.Contains(lines.Bytes(), []byte(`" word"`)) {
			continue
		}
		if words++; words == streamedWords && strings.Contains(body, "ENDLESS") {
			break
		}
		if words == streamedWords && strings.Contains(body, "BREAK") {
			goOn <- struct{}{}
		}
	}
	if resp.StatusCode != status {
		c.t.Fatalf("%s: have %s, want %d: %.500s", route, resp.Status, status, text)
	}
	var answer struct{ ID string }
	_ = json.Unmarshal(text, &answer) // a stream has none
	return answer.ID, resp.Header
}

// testKindsOfCalls gives each case an organisation with a budget. The second proxy holds estimates for a second only.
func testKindsOfCalls(t *testing.T, c *quoratetest.Cluster, books *hookBooks, proxies []string, budget int) {
	const (
		chat, responses, messages = "POST /v1/chat/completions", "POST /v1/responses", "POST /v1/messages"
		long                      = 2000 // tokens of LONG
		hello                     = `"messages": [{"role": "user", "content": "hello"}]`
	)
	fill := strings.NewReplacer("LONG", strings.Repeat(" tree", long), "PICTURE", strings.Repeat("iVBORw0K", 5000), "MODEL", `"model": "standin"`)
	answered, begun := exactly(answerTokens), about(long+streamedWords)
	wanted := map[string][2]span{}
	run := func(name string, reserved, charged span, calls func(customer)) {
		t.Run(name, func(t *testing.T) {
			organisation := strings.ReplaceAll(name, " ", "-")
			calls(customer{t, proxies[0], organisation})
			books.await(t, organisation, reserved, charged)
			wanted[organisation] = [2]span{reserved, charged}
		})
	}
	for _, k := range []struct {
		name, route, body string
		status            int
		reserved, charged span
	}{
		{"input and instructions", responses, `{MODEL, "input": "LONG", "instructions": "LONG", "max_output_tokens": 50}`, 200, about(2*long + 50), answered},
		{"embeddings", "POST /v1/embeddings", `{"model": "embedder", "input": ["LONG", "LONG"]}`, 200, about(2 * long), answered},
		{"token numbers", "POST /v1/embeddings", `{"model": "embedder", "input": [[7, 8, 9]]}`, 200, exactly(3), answered},
		{"two prompts", "POST /v1/completions", `{MODEL, "prompt": ["LONG", "LONG"], "max_tokens": 50}`, 200, about(2*long + 100), answered},
		{"system", messages, `{MODEL, "system": [{"type": "text", "text": "LONG"}], "max_tokens": 50, ` + hello + `}`, 200, about(long + 50), answered},
		{"tools", chat, `{MODEL, "tools": [{"type": "function", "function": {"name": "f", "description": "LONG"}}], ` + hello + `}`, 200, about(long + 1000), answered},
		{"three answers", chat, `{MODEL, "n": 3, "max_tokens": 200, ` + hello + `}`, 200, about(600), answered},
		{"a picture", chat, `{MODEL, "messages": [{"role": "user", "content": [{"type": "image_url", "image_url": {"url": "data:image/png;base64,PICTURE"}}]}]}`, 200, about(1250), answered},
		{"a fraction", chat, `{MODEL, "max_tokens": 70.0, ` + hello + `}`, 200, about(70), answered},
		{"a number as text", chat, `{MODEL, "max_tokens": "70", ` + hello + `}`, 200, about(70), answered},
		{"a negative number", chat, `{MODEL, "max_tokens": -5000, ` + hello + `}`, 200, about(1000), answered},
		{"no log", chat, `{MODEL, "no-log": true, ` + hello + `}`, 200, about(1000), answered},
		{"refused by the model", chat, `{MODEL, "messages": [{"role": "user", "content": "REFUSE LONG"}]}`, 400, about(long + 1000), exactly(0)},
		{"a broken stream", chat, `{MODEL, "stream": true, "messages": [{"role": "user", "content": "BREAK LONG"}]}`, 200, about(long + 1000), begun},
		{"a broken response", responses, `{MODEL, "stream": true, "input": "BREAK LONG"}`, 200, about(long + 1000), begun},
		{"a broken message", messages, `{MODEL, "stream": true, "max_tokens": 500, "system": "BREAK LONG", ` + hello + `}`, 200, about(long + 500), begun},
		{"leaving a stream", chat, `{MODEL, "stream": true, "messages": [{"role": "user", "content": "ENDLESS LONG"}]}`, 200, about(long + 1000), begun},
		{"leaving a response", responses, `{MODEL, "stream": true, "input": "ENDLESS LONG"}`, 200, about(long + 1000), begun},
		{"leaving a message", messages, `{MODEL, "stream": true, "max_tokens": 500, "system": "ENDLESS LONG", ` + hello + `}`, 200, about(long + 500), begun},
		{"leaving before the answer", chat, `{MODEL, "stream": true, "messages": [{"role": "user", "content": "SILENT LONG"}]}`, 0, about(long + 1000), span{long, begun[1]}},
		{"several models", chat, `{"model": "standin,standin", ` + hello + `}`, 400, exactly(0), exactly(0)},
		{"a race", chat, `{"model": "standin, gpt", "fastest_response": true, ` + hello + `}`, 400, exactly(0), exactly(0)},
		{"listing files", "GET /v1/files", "", 200, exactly(0), exactly(0)},
		{"listing batches", "GET /v1/batches", "", 200, exactly(0), exactly(0)},
	} {
		run(k.name, k.reserved, k.charged, func(c customer) { c.call(k.route, fill.Replace(k.body), k.status) })
	}
	for name, part := range map[string]string{
		"a video":  `{"type": "video_url", "video_url": {"url": "data:video/mp4;base64,PICTURE"}}`,
		"a sound":  `{"type": "input_audio", "input_audio": {"format": "wav", "data": "PICTURE"}}`,
		"a file":   `{"type": "file", "file": {"file_data": "data:application/pdf;base64,PICTURE"}}`,
		"an image": `{"type": "image_url", "image_url": {"url": "data:image/png;base64,PICTURE"}}`,
	} {
		for _, end := range []string{"ENDLESS", "BREAK"} {
			content := `[{"type": "text", "text": "` + end + ` LONG"}, ` + part + `]`
			body := `{MODEL, "stream": true, "messages": [{"role": "user", "content": ` + content + `}]}`
			run(end+" with "+name, about(long+1250), span{long, long + 400}, func(c customer) {
				c.call(chat, fill.Replace(body), 200)
			})
		}
	}
	run("a huge number", exactly(0), exactly(0), func(c customer) {
		_, header := c.call(chat, fill.Replace(`{MODEL, "max_tokens": 1e30, `+hello+`}`), 429)
		if header.Get("Retry-After") != "" || header.Get("X-Should-Retry") != "false" {
			c.t.Errorf("a call that can never be served is told to retry: %v", header)
		}
	})
	run("the cache", about(2000), answered, func(c customer) {
		for i := range 2 {
			c.call(chat, fill.Replace(`{MODEL, "cache": {"use-cache": true}, `+hello+`}`), 200)
			books.await(c.t, c.name, about(1000*(i+1)), answered)
		}
	})
	run("reading an answer again", about(1000), answered, func(c customer) {
		id, _ := c.call(responses, fill.Replace(`{MODEL, "input": "hello"}`), 200)
		for range 3 {
			c.call("GET /v1/responses/"+id, "", 200)
		}
	})
	run("in the background", about(3000), answered, func(c customer) {
		id, _ := c.call(responses, fill.Replace(`{MODEL, "input": "JOB1", "background": true, "max_output_tokens": 3000}`), 200)
		c.call("GET /v1/responses/"+id, "", 200)
		c.call(responses, fill.Replace(`{MODEL, "input": "JOB2", "background": true, "max_output_tokens": `+strconv.Itoa(budget-2000)+`}`), 429)
		for range 3 {
			c.call("GET /v1/responses/"+id, "", 200)
		}
	})
	run("finished at another proxy", about(1000), answered, func(c customer) {
		id, _ := customer{c.t, proxies[1], c.name}.call(responses, fill.Replace(`{MODEL, "input": "JOB3", "background": true}`), 200)
		for range 2 {
			c.call("GET /v1/responses/"+id, "", 200)
		}
	})
	run("a batch", exactly(0), exactly(2*answerTokens), func(c customer) {
		id, _ := c.call("POST /v1/batches", `{"input_file_id": "file-in", "endpoint": "/v1/chat/completions", "completion_window": "24h"}`, 200)
		for range 4 {
			c.call("GET /v1/batches/"+id, "", 200)
		}
	})

	// The budgets themselves agree, so no late event has changed anything.
	for organisation, want := range wanted {
		spend(t, c, "organisation="+organisation, budget-books.await(t, organisation, want[0], want[1]))
	}
	broke := customer{t, proxies[0], "embeddings"}
	broke.call("GET /v1/files", "", 200)
	for route, body := range map[string]string{
		messages: `{MODEL, "max_tokens": 5, ` + hello + `}`, responses: `{MODEL, "input": "hello"}`,
	} {
		if _, header := broke.call(route, fill.Replace(body), 429); header.Get("Retry-After") == "" {
			t.Errorf("%s: the 429 has no Retry-After", route)
		}
	}
	broke.call("POST /openai/v1/chat/completions", `{"model": "gpt-4o-mini", `+hello+`}`, 429)
	broke.call("POST /v1/images/generations", fill.Replace(`{MODEL, "prompt": "a tree"}`), 429)
}
