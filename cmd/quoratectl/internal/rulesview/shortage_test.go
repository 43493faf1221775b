package rulesview

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestWhichEditsWarnOfAShortage(t *testing.T) {
	for reason, c := range map[string]struct{ limit, to, want string }{
		"a lowered bucket": {"unit: hour", "3", "for up to 1h"},
		"a raised bucket":  {"unit: hour", "30", "for up to 1h"},
		"a large burst":    {"unit: hour, quota: {burst: 15}", "3", "for up to 5h"},
		"a sliding window": {"unit: hour, quota: {algorithm: sliding_window_log}", "3", "for up to 1h"},
		"a fixed window":   {"unit: hour, quota: {algorithm: fixed_window}", "3", "for up to 1h"},
		"no change":        {"unit: hour", "10", ""},
		"a limit of 0":     {"unit: hour", "0", ""},
		"by the minute":    {"unit: minute", "3", ""},
		"local-first":      {"unit: hour, quota: {enforcement: local_first}", "3", ""},
		"a budget":         {"unit: month", "3", ""},
	} {
		parse := func(requests string) *rules.Set {
			text := "{domain: a, descriptors: [{key: user, rate_limit: {requests_per_unit: " + requests + ", " + c.limit + "}}]}"
			set, err := rules.Parse([]quota.Source{{Text: text}})
			if err != nil {
				t.Fatal(err)
			}
			return set
		}
		have := Shortages(parse("10"), parse(c.to))
		if (len(have) > 0) != (c.want != "") || len(have) > 0 && !strings.Contains(have[0].Message, c.want) {
			t.Errorf("%s: have %v, want %q", reason, have, c.want)
		}
	}
}
