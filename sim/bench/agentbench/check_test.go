package agentbench

import (
	"strings"
	"testing"
)

// wantProblem fails unless err has the text want, or is nil and want is "".
func wantProblem(t *testing.T, reason string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: want %q, have %v", reason, want, err)
	}
}

func TestAPeerThatIsNotMeasuredEndsARun(t *testing.T) {
	wantProblem(t, "the peer works", checkUsage(Peer, usage{server: 1, redis: work{commands: 2}}), "")
	wantProblem(t, "its shell is measured", checkUsage(Peer, usage{redis: work{commands: 2}}), "no CPU")
	wantProblem(t, "it has another Redis", checkUsage(Peer, usage{server: 1}), "no command")
}
