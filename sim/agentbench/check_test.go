package agentbench

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/sim/agentbench/internal/load"
)

// wantProblem fails unless err has the text want, or is nil and want is "".
func wantProblem(t *testing.T, reason string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: want %q, have %v", reason, want, err)
	}
}

func TestUnexpectedAnswersEndARun(t *testing.T) {
	of := func(admitted, denied, unlimited int) load.Answers {
		return load.Answers{Count: [...]int{admitted, denied, unlimited}, Took: make(load.Latencies, admitted+denied+unlimited)}
	}
	admits, denies := Workload{}, Workload{Denied: true}
	wantProblem(t, "all are admitted", checkAnswers(Quorate, admits, of(100, 0, 0)), "")
	wantProblem(t, "one is denied", checkAnswers(Quorate, admits, of(99, 1, 0)), "1.0 % of the requests were denied")
	wantProblem(t, "the first spends the limit", checkAnswers(Quorate, denies, of(1, 99, 0)), "")
	wantProblem(t, "the limit is not spent", checkAnswers(Quorate, denies, of(50, 50, 0)), "50.0 % of the requests were denied")
	wantProblem(t, "the peer lacks the rules", checkAnswers(Peer, admits, of(0, 0, 100)), "matched no limit")
	wantProblem(t, "the empty handler has none", checkAnswers(Empty, denies, of(0, 0, 100)), "")

	wantProblem(t, "the peer works", checkUsage(Peer, admits, usage{server: 1, redis: work{commands: 2}}), "")
	wantProblem(t, "its shell is measured", checkUsage(Peer, admits, usage{redis: work{commands: 2}}), "no CPU")
	wantProblem(t, "it has another Redis", checkUsage(Peer, admits, usage{server: 1}), "no command")
	wantProblem(t, "it remembers denials", checkUsage(Peer, denies, usage{server: 1}), "")
}

func TestAFallbackEndsARun(t *testing.T) {
	const usual = `quorate_decisions_total{decision="ok",reason="standing_share",rule="r",value=""} 90` + "\n"
	for _, tt := range []struct{ reason, metrics, want string }{
		{"Redis decided", usual, ""},
		{"Redis was late", usual + `quorate_decisions_total{decision="ok",reason="store_degraded",rule="r",value=""} 10` + "\n", "store_degraded"},
		{"a counter that never moved", usual + `quorate_unbounded_admissions_total{policy="on_disconnect_allow",rule="r"} 0` + "\n", ""},
		{"a policy admitted", usual + `quorate_unbounded_admissions_total{policy="on_disconnect_allow",rule="r"} 3` + "\n", "on_disconnect_allow"},
		{"the metric is missing", "", "no decision"},
	} {
		admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, tt.metrics) }))
		wantProblem(t, tt.reason, checkDecisions(t.Context(), admin.Listener.Addr().String()), tt.want)
		admin.Close()
	}
}
