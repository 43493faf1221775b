package main

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func TestExplainShowsVerdictsAndTopRanksNoMeter(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, budgetRules+"- {key: model, rate_limit: {unit: year, quota: {meter: true}}}\n"+
		"- {key: closed, rate_limit: {unit: hour, requests_per_unit: 0}}\n"+
		"- {key: daily, rate_limit: {unit: day, requests_per_unit: 5, quota: {cold_start_wait: 5s}}}\n")
	prints := func(command, pattern string) {
		t.Helper()
		s.eventually(command, pattern, func() string {
			_, out, _ := s.run(strings.Fields(command)...)
			if regexp.MustCompile(pattern).MatchString(out) {
				return pattern
			}
			return out
		})
	}
	metered, err := http.Get(s.Region("us").URL + "/v1/check?domain=shop&model=large&hits=70")
	if err != nil {
		t.Fatal(err)
	}
	metered.Body.Close()
	s.check("us", "plan=free&user=ann&hits=90", http.StatusOK)
	prints("top", `user=ann .* 90 %.*\n.*model=large +meter +70 counted`)

	const explain = "explain --domain shop "
	s.check("us", "plan=free&user=ann&hits=10", http.StatusOK)
	s.check("us", "plan=free&user=ann", http.StatusTooManyRequests)
	prints(explain+"plan=free user=ann", `^Denied .*: the quota of 100 per .* \(rule shop/plan=free\|user.*\) is used up; raise`)
	prints(explain+"plan=free user=ann", `us +denied +the limit is used up \(global_exhausted\); retry in`)
	prints(explain+"plan=free user=ann -o json", `"outcome": "denies",\s+"reason": "global_exhausted"`)
	prints(explain+"user=ann", `^Denied .* ago in us, as plan=free, user=ann: too little of the limit was left.*`+
		`explain those keys`)
	prints(explain+"ip=a --override 9/hour", `us .* would ask for more`)
	prints(explain+"ip=a --descriptor customer=bob", `\[customer=bob\] Admitted: within the quota`)
	prints(explain+"closed=a", `(?s)^Denied: the limit of 0 .*\nlimit +0\n`)
	s.check("us", "daily=a&hits=2", http.StatusOK)
	prints(explain+"daily=a", `used +2\nleft +3 of 5\n`)
	s.Region("eu").Cut(true)
	prints(explain+"ip=a", `^Admitted in us, but unknown in eu(?s).*eu +unknown +\w`)
}
