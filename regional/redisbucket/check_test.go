package redisbucket

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestCheckTriesTheChargeLog(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	access := restricted(t, r)
	for _, permission := range []string{"+append", "-append"} {
		succeed(t, second(r.Do("ACL", "SETUSER", access.Username, permission)))
		var log journal
		cfg := Config{URL: r.URL(), Access: access, Prefix: newPrefix(), Timeout: patient}
		log.attach(&cfg)
		succeed(t, second(Check(t.Context(), cfg)))
		if warns := strings.Contains(log.String(), "slower script"); warns != (permission == "-append") {
			t.Errorf("with %s, the log is %q", permission, log.String())
		}
		if left, err := r.Do("KEYS", "*"); err != nil || left != "" {
			t.Errorf("with %s, the check leaves %q, %v", permission, left, err)
		}
	}
	if have := executed(t, r)["append"]; have != 1 {
		t.Errorf("have %d calls of APPEND, want 1", have)
	}
}
