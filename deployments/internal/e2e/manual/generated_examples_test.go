package manual

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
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

// command returns the call as the page shows it.
func (e apiExample) command() string {
	if e.Body == "" {
		return fmt.Sprintf("curl -sg 'localhost:7690%s?%s'", e.Path, e.Query)
	}
	return fmt.Sprintf("curl -s localhost:7690%s -H 'Content-Type: application/json' \\\n    -d '%s'", e.Path, e.Body)
}

// exampleServer is a quorate-dev that answers the examples of the page.
type exampleServer struct {
	apiURL string
	// shown has the answers that the page shows now.
	shown []string
}

// startExampleServer runs quorate-dev with the page's rules, and spends what the page says that Acme has used.
func startExampleServer(t *testing.T) (s exampleServer) {
	dir := t.TempDir()
	p := readPage(t, referenceDir+"http-api.md")
	for _, b := range p.edited(t, "quota: {enforcement", "quota: {cold_start_wait: 5s, enforcement").blocks() {
		switch b.Language {
		case "yaml":
			harness.Write(t, dir, "api.yaml", b.Text)
		case "json":
			s.shown = append(s.shown, b.Text)
		}
	}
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

// answerVaries is what differs between two runs, besides times and the ids of events.
var answerVaries = []string{
	`"next_cursor": "[^"]+"`,
	`"allowance": \d+`,
	`"pending_regions": \[[^\]]*\]`, // on a busy machine, a region can take longer than the call waits
}

// transcript makes a call, and returns its command and its answer as Markdown. If the page already shows that answer,
// but for what varies, it stays as it is.
func (s exampleServer) transcript(t *testing.T, e apiExample) string {
	command := strings.Replace(e.command(), "localhost:7690", s.apiURL, 1) + " --fail-with-body"
	out, _, err := harness.Output(exec.CommandContext(t.Context(), "bash", "-c", command))
	harness.Must(t, err)
	answer := foldJSON(t, out)
	same := func(shown string) bool { return harness.Shown{Want: shown, Varies: answerVaries}.Matches(answer) }
	if i := slices.IndexFunc(s.shown, same); i >= 0 {
		answer = s.shown[i]
	} else {
		t.Logf("%s has a new answer:\n%s", e.Path, answer)
	}
	return fmt.Sprintf("```sh\n%s\n```\n\n```json\n%s```\n", e.command(), answer)
}

// foldJSON indents JSON, and puts neighbouring fields with plain values on one line as long as it has room.
func foldJSON(t *testing.T, text []byte) string {
	const width = 100
	var indented bytes.Buffer
	harness.Must(t, json.Indent(&indented, bytes.TrimSpace(text), "", "  "))
	var lines []string
	wasPlain := false
	for line := range strings.SplitSeq(indented.String(), "\n") {
		field := strings.TrimSpace(line)
		isPlain := !strings.ContainsAny(field[:1], "]}") && !strings.ContainsAny(field[len(field)-1:], "[{")
		last := len(lines) - 1
		if isPlain && wasPlain && len(lines[last])+len(field) < width {
			lines[last] += " " + field
		} else {
			lines = append(lines, line)
		}
		wasPlain = isPlain
	}
	return strings.Join(lines, "\n") + "\n"
}
