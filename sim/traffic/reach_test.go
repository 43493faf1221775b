package traffic

import (
	"fmt"
	"testing"
)

func TestTheReplayCountsAddressesAndPathsAsAgentsDo(t *testing.T) {
	const three = "rate_limit: {unit: hour, requests_per_unit: 3, quota: {enforcement: local_first}}"
	for _, c := range []struct {
		reason, rules, field string
		values               []string
		denied               int
	}{
		{
			"an exempt address and its neighbour",
			"- {key: remote_address, " + three + "}\n" +
				"- {key: remote_address, value: '2001:db8::10', rate_limit: {unlimited: true}}",
			"ip", []string{"2001:db8::10", "2001:db8::99"}, 5 - 3,
		},
		{
			"spellings of a path", "- {key: path, value: /auth/*, " + three + "}",
			"path", []string{"/auth/token", "/auth/Token", "/auth/TOKEN", "/auth/tOken", "/auth/toKen"}, 10 - 3,
		},
	} {
		log := "time," + c.field + "\n"
		for i := range 10 {
			log += fmt.Sprintf("%d,%s\n", monday+i, c.values[i%len(c.values)])
		}
		if r := playText(t, Options{Rules: document(c.rules)}, log); r.Denied != c.denied {
			t.Errorf("%s: have %d of %d denied, want %d", c.reason, r.Denied, r.Requests, c.denied)
		}
	}
}
