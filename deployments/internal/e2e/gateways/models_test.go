//go:build gateways

package gateways

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// A request to a language model costs what its answer says at its end, and the client gets each word at once.
func TestGatewayEnvoyCountsTokensOfModels(t *testing.T) {
	text, err := os.ReadFile("rules/models.yaml")
	if err != nil {
		t.Fatal(err)
	}
	us := cluster(t, strings.Replace(string(text), "unit: minute", withoutRefill, 1)).Regions[0]
	const words, cost = 200, 4321
	read := make(chan struct{})
	envoy := samples[0]
	envoy.files = []string{"envoy/models.yaml"}
	url := envoy.start(t, us.URL, us.GRPCAddr, application(t, func(w http.ResponseWriter, r *http.Request) {
		var question struct {
			Stream        bool
			StreamOptions struct {
				IncludeUsage bool `json:"include_usage"`
			} `json:"stream_options"`
			Cost int `json:"max_tokens"`
		}
		if r.Method == http.MethodGet {
			return
		}
		if err := json.NewDecoder(r.Body).Decode(&question); err != nil {
			t.Errorf("the model gets a question that is no JSON: %v", err)
		}
		if r.Header.Get("Accept-Encoding") != "" {
			t.Error("the model may compress its answer")
		}
		if most := r.Header.Get("X-Envoy-Expected-Rq-Timeout-Ms"); most != "" {
			t.Errorf("Envoy ends each answer after %s ms", most)
		}
		usage := fmt.Sprintf(`"usage": {"prompt_tokens": 7, "total_tokens": %d, "prompt_tokens_details": {}}}`, question.Cost)
		if !question.Stream {
			fmt.Fprint(w, `{"choices": [{"message": {"content": "\"total_tokens\": 5"}}], `, usage)
			return
		}
		w.Header().Set("Content-Type", "text/event-stream")
		for range words {
			fmt.Fprint(w, `data: {"choices": [{"delta": {"content": "word"}}], "usage": null}`, "\n\n")
		}
		_ = http.NewResponseController(w).Flush()
		select {
		case <-read:
		case <-r.Context().Done():
			return
		}
		if question.StreamOptions.IncludeUsage {
			half := strings.Index(usage, strconv.Itoa(question.Cost)) + 2
			fmt.Fprint(w, `data: {"choices": [], `, usage[:half])
			_ = http.NewResponseController(w).Flush()
			fmt.Fprint(w, usage[half:], "\n\n")
		}
		fmt.Fprint(w, "data: [DONE]\n\n")
	}))
	// ask returns the status, and what the region has left of the team's limit.
	ask := func(team, question string, leave bool) (status, left int) {
		method := http.MethodPost
		if question == "" {
			method = http.MethodGet
		}
		req, err := http.NewRequest(method, url+"/v1/chat/completions", strings.NewReader(question))
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("X-Team", team)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") {
			answer := bufio.NewReader(resp.Body)
			for range 2 * words {
				if _, err := answer.ReadString('\n'); err != nil {
					t.Fatal(err)
				}
			}
			if leave {
				return resp.StatusCode, 0
			}
			read <- struct{}{}
			_, _ = io.Copy(io.Discard, answer)
		}
		left, err = strconv.Atoi(resp.Header.Get("X-RateLimit-Remaining"))
		if err != nil {
			t.Fatalf("team %s: have status %d and headers %v", team, resp.StatusCode, resp.Header)
		}
		return resp.StatusCode, left
	}
	for _, c := range []struct {
		name, question string
		leave          bool
		want           int
	}{
		{"whole", `{"max_tokens": 4321}`, false, cost},
		{"stream", `{"max_tokens": 4321, "stream": true}`, false, cost},
		{"stream that wants its cost", `{"max_tokens": 4321, "stream_options": {"include_usage": true}, "stream": true}`, false, cost},
		{"stream that does not want it", `{"max_tokens": 4321, "stream": true, "stream_options": {"include_usage": false}}`, false, cost},
		{"stream without options", `{"max_tokens": 4321, "stream": true, "stream_options": null}`, false, cost},
		{"long question", `{"max_tokens": 4321, "stream": true, "messages": "` + strings.Repeat("x", 3_000_000) + `"}`, false, cost},
		{"client that leaves", `{"max_tokens": 4321, "stream": true}`, true, words},
		{"stream in disguise", `{"max_tokens": 4321, "\u0073tream": true, "messages": "` + strings.Repeat("x", 40_000) + `"}`, false, 10_000 + words},
	} {
		_, before := ask(c.name, "", false)
		if status, _ := ask(c.name, c.question, c.leave); status != http.StatusOK {
			t.Errorf("%s: have status %d, want 200", c.name, status)
		}
		harness.Await(t, c.name+" is charged", func() error {
			if _, now := ask(c.name, "", false); before-now < c.want-5 || before-now > c.want+20 {
				return fmt.Errorf("it has cost %d tokens, want %d", before-now, c.want)
			}
			return nil
		})
	}

	// A cost counts also where the region has less (K25). Then nobody of the team is let in until the debt is paid.
	harness.Await(t, "a debt denies requests", func() error {
		if status, _ := ask("debt", `{"max_tokens": 1234567}`, false); status != http.StatusTooManyRequests {
			return fmt.Errorf("have status %d, want 429", status)
		}
		return nil
	})
	if status, _ := ask("another team", `{"max_tokens": 1}`, false); status != http.StatusOK {
		t.Errorf("another team: have status %d, want 200", status)
	}
}
