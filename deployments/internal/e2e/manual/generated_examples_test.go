package manual

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// apiExample is a call of the coordinators' API: a POST with a body, or else a GET with a query.
type apiExample struct{ Path, Query, Body string }

func (e apiExample) method() string {
	if e.Body == "" {
		return http.MethodGet
	}
	return http.MethodPost
}

// markdown returns the call as the page shows it.
func (e apiExample) markdown() string {
	if e.Body == "" {
		return "```text\n" + e.Path + "?" + e.Query + "\n```"
	}
	return "```json\n" + e.Body + "\n```"
}

// exampleServer is a quorate-dev that answers the examples of the page.
type exampleServer struct{ apiURL string }

// startExampleServer runs quorate-dev, and lets Acme use most of their budget.
func startExampleServer(t *testing.T, rules string) (s exampleServer) {
	dir := t.TempDir()
	harness.Write(t, dir, "api.yaml", rules)
	harness.Launch(t, dir, nil, harness.Binary(t, "quorate-dev"), "api.yaml", "--ready-file", "ready.json",
		"--port", "0", "--coordinator-port", "0", "--console-port", "0", "--api-port", "0")
	var ready struct {
		API     string
		Regions map[string]struct{ HTTP string }
	}
	harness.Await(t, "quorate-dev is ready", func() error {
		text, err := os.ReadFile(filepath.Join(dir, "ready.json"))
		return errors.Join(err, json.Unmarshal(text, &ready))
	})
	s.apiURL = ready.API
	check := harness.Get(t, ready.Regions["us"].HTTP+"/v1/check?domain=api&org=acme&hits=8500")
	if check.Status != http.StatusOK {
		t.Fatalf("Acme's request got a %d: %s", check.Status, check.Body)
	}
	harness.Await(t, "Acme's usage is booked", func() error {
		if events := harness.Get(t, s.apiURL+"/v1/events").Body; !strings.Contains(events, "threshold.reached") {
			return errors.New(events)
		}
		return nil
	})
	return s
}

// call fails the test unless the API accepts an example.
func (s exampleServer) call(t *testing.T, e apiExample) {
	arguments := []string{"-sg", "--fail-with-body", s.apiURL + e.Path + "?" + e.Query}
	if e.Body != "" {
		arguments = append(arguments, "-H", "Content-Type: application/json", "-d", e.Body)
	}
	_, _, err := harness.Output(exec.CommandContext(t.Context(), "curl", arguments...))
	harness.Must(t, err)
}
