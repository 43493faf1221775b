//go:build clients

package clients

import (
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// testEndings runs a program that ends in several ways, while a proxy refuses the first four tries of its settlement.
// That must arrive, unless the program has no time: then it must be logged.
func (c caller) testEndings(t *testing.T, p *project, program []string, endings ...string) {
	for _, how := range append(endings, "exits", "closes_at_once", "is_frozen", "has_no_time") {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			isLost := how == "has_no_time"
			proxy := c.before(t, func(n int32, w http.ResponseWriter, r *http.Request, agent http.Handler) {
				if n <= 4 || isLost {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				agent.ServeHTTP(w, r)
			})
			reservation := c.do(t, call{Word: "reserve", Descriptors: mine(t, "tokens"), Hits: 600}).Reservation
			command := slices.Concat(program, []string{proxy, reservation, how, token})
			cmd := exec.CommandContext(t.Context(), "env", append([]string{harness.PythonCache}, command...)...)
			cmd.Dir = p.dir
			out, err := cmd.CombinedOutput()
			if err != nil && !strings.HasPrefix(how, "is_a_server") { // uvicorn dies of its signal
				t.Errorf("%v\n%s", err, out)
			}
			hasArrived := c.do(t, call{Word: "settle", Reservation: reservation, Hits: 100}).Outcome == "repeated"
			isLogged := strings.Contains(string(out), "not settled")
			if hasArrived == isLost || isLogged != isLost {
				t.Errorf("arrived is %t, and the log is:\n%s", hasArrived, out)
			}
		})
	}
}
