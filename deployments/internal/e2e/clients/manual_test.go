//go:build clients

package clients

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// The limit and the budget in place of the manual's.
const limit, budget = 10, 25

// manual returns the first block of docs/clients.md that is in a language.
func manual(t *testing.T, language string) string {
	t.Helper()
	return firstBlock(t, "docs/clients.md", "## Middleware", language)
}

// firstBlock returns the first block in a language that follows a heading of a page.
func firstBlock(t *testing.T, page, heading, language string) string {
	t.Helper()
	_, section, _ := strings.Cut(harness.Read(t, "../../"+page), "\n"+heading+"\n")
	parts := strings.Split(section, "```"+language+"\n")
	if len(parts) < 2 {
		t.Fatalf("%s has no block of %s after %q", page, language, heading)
	}
	block, _, _ := strings.Cut(parts[1], "```")
	return block
}

// patient gives the manual's clients the address of an agent, and a timeout for a busy machine.
func patient(agent string) *strings.Replacer {
	return strings.NewReplacer(
		"http://127.0.0.1:8080", agent, "timeout=1", "timeout=60", "timeoutMs: 1000", "timeoutMs: 60000")
}

// rulesOfTheManual returns them with numbers that a test can use up. The limit stays a rate, which
// gives back one request in half an hour. The limits become strict, so that two regions admit an exact number.
func rulesOfTheManual(t *testing.T) string {
	t.Helper()
	_, tokens, _ := strings.Cut(firstBlock(t, "docs/plans.md", "## Reserve and settle", "yaml"), "descriptors:\n")
	document := manual(t, "yaml") + tokens
	return strings.NewReplacer(
		"minute, requests_per_unit: 100,", fmt.Sprintf("hour, unit_multiplier: 5, requests_per_unit: %d,", limit),
		"{enforcement: local_first}", "{standing_share: 0}",
		", enforcement: local_first", "",
		"10000", strconv.Itoa(budget)).Replace(document)
}

// service starts an application that has the manual's lines, with the address of an agent and a timeout for a busy
// machine.
func service(t *testing.T, p *project, agent, language, file, application string) string {
	t.Helper()
	lines := manual(t, language)
	if n := strings.Count(lines, "\n"); n > 5 {
		t.Errorf("the manual needs %d lines of %s, want at most 5", n, language)
	}
	lines = patient(agent).Replace(lines)
	harness.Write(t, p.dir, file, strings.Replace(application, "MANUAL", lines, 1))
	return p.start(t, "service")
}

const fastAPIService = "from fastapi import FastAPI\napp = FastAPI()\nMANUAL\napp.get('/')(lambda: 'hello')\n"

// With the page's own rules, its FastAPI service answers as the page shows.
func TestClientsPageShowsItsAnswers(t *testing.T) {
	t.Parallel()
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: manual(t, "yaml")})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	library, err := filepath.Abs("python")
	must(t, err)
	python := project{t.TempDir(), func(program, port string) []string {
		return []string{
			"env", "PYTHONPATH=" + library, harness.PythonCache,
			tool(t, "python/bin/python"), "-m", "uvicorn", "--port", port, program + ":app",
		}
	}}
	url := service(t, &python, c.Regions[0].URL, "python", "service.py", fastAPIService)

	const page = "../../docs/clients.md"
	var shown []harness.Shown
	for _, b := range harness.Blocks(page, harness.Read(t, page)) {
		if b.Language == "console" {
			shown = append(shown, b.Commands(t)...)
		}
	}
	if len(shown) == 0 {
		t.Fatal("the page shows no request")
	}
	for _, s := range shown {
		command := strings.Replace(s.Command, "localhost:8000", url, 1)
		out, err := exec.CommandContext(t.Context(), "sh", "-c", command).Output()
		if err != nil || !s.Matches(string(out)) {
			t.Errorf("%s:%d: have %s, %v, want %s", s.Path, s.Line, out, err, s.Want)
		}
	}
}

// A FastAPI service in one region and an Express service in the other share one limit and one budget.
func testServicesOfTheManual(t *testing.T, python, node *project, us, eu string) {
	services := []string{
		service(t, python, us, "python", "service.py", fastAPIService),
		service(t, node, eu, "js", "service.js", `import express from "express"; const app = express(); MANUAL
			app.get("/", (_, response) => response.send("hello")).listen(process.env.PORT, "127.0.0.1");`),
	}
	// useUp asks the services in turn until so many have passed, and then wants both to deny by the rule.
	useUp := func(rule string, want int, who func(n int) (key, customer string)) {
		passed, n := make([]int, len(services)), 0
		ask := func() harness.Response {
			n++
			key, customer := who(n)
			r := harness.Get(t, services[n%2], "X-API-Key", key, "X-Customer", customer)
			if r.Status == http.StatusOK && strings.Contains(r.Body, "hello") {
				passed[n%2]++
			}
			return r
		}
		harness.Await(t, "all have passed", func() error { // a region can deny while what is left is with the other
			if r := ask(); passed[0]+passed[1] < want {
				return fmt.Errorf("%s: %v have passed, want %d; the last answer is %+v", rule, passed, want, r)
			}
			return nil
		})
		for range 6 {
			r := ask()
			if r.Status != http.StatusTooManyRequests || r.Header.Get("Retry-After") == "" ||
				!strings.Contains(r.Header.Get("X-RateLimit-Rule"), rule) {
				t.Errorf("%s is used up: have %+v", rule, r)
			}
		}
		if passed[0] == 0 || passed[1] == 0 {
			t.Errorf("%s: the services have served %v", rule, passed)
		}
	}
	useUp("api_key", limit, func(int) (string, string) { return "first", "acme" })
	// What the limit has denied has cost the budget nothing.
	useUp("customer", budget-limit, func(n int) (string, string) { return "key " + strconv.Itoa(n), "acme" })
	useUp("api_key", limit, func(int) (string, string) { return "header:X-API-Key", "globex" })
}
