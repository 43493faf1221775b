package traffic

import (
	"fmt"
	"strings"
	"testing"
)

// requestsOfPlan returns 20 lines in the combined format with a plan and an organisation after them.
func requestsOfPlan(plan string) (log string) {
	for second := range 20 {
		const line = `192.0.2.1 - - [28/Dec/2026:10:00:%02d +0000] "GET / HTTP/1.1" 200 1 "-" "x" plan=%s org="Acme Inc"`
		log += fmt.Sprintf(line+"\n", second, plan)
	}
	return log
}

func TestDescriptorsThatMatchNoRuleAreReportedAndDeniedIfStrict(t *testing.T) {
	const rule = "- {key: plan, value: free, descriptors: [\n" +
		"  {key: org, rate_limit: {unit: minute, requests_per_unit: 60}}]}\n"
	const unmatched = "20 of the descriptors (100 %) match no rule, for example org=Acme Inc, plan=Free."
	for _, tt := range []struct {
		plan, strict string
		denied       int
		says         []string
	}{
		{"free", "strict: true", 0, []string{"plan from plan, org from org"}},
		{"Free", "", 0, []string{unmatched, "No descriptor with plan, org matches a rule"}},
		{"Free", "strict: true", 20, []string{unmatched, "shop#strict  strict: true  20", "org=Acme Inc, plan=Free  20"}},
	} {
		dir := write(t, map[string]string{"us.log": requestsOfPlan(tt.plan)})
		r, err := Play(t.Context(), Options{Rules: document(rule + tt.strict), Inputs: []Input{{"us", dir + "/us.log"}}})
		must(t, err)
		var text strings.Builder
		must(t, r.Write(&text))
		for _, want := range tt.says {
			if r.Denied != tt.denied || !strings.Contains(text.String(), want) {
				t.Errorf("%s, %q: want %d denied and %q in\n%s", tt.plan, tt.strict, tt.denied, want, &text)
			}
		}
	}
}
