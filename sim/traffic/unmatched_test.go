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

func TestAQueryKeepsEnvoysPathFromMatching(t *testing.T) {
	const limit = "rate_limit: {unit: hour, requests_per_unit: 5, quota: {enforcement: local_first}}}"
	log := "time,path\n" + strings.Repeat(fmt.Sprint(monday, ",/search?q=1\n"), 30) + fmt.Sprint(monday, ",/other?q=1\n")
	for _, c := range []struct {
		value, dialect string
		asWritten      bool
		denied         int
		warning        string
	}{
		{"/search", "envoyproxy", false, 25, "[]"},
		{"/search", "envoyproxy", true, 0, "[30 of the descriptors with path match no rule only because Envoy's :path"},
		{"/search*", "envoyproxy", true, 25, "[]"},
		{"/search", "quorate", true, 25, "[]"},
	} {
		rules := document("- {key: path, value: '" + c.value + "', dialect: " + c.dialect + ", " + limit)
		r := playText(t, Options{Rules: rules, AsWritten: c.asWritten}, log)
		if r.Denied != c.denied || !strings.HasPrefix(fmt.Sprint(r.Warnings), c.warning) {
			t.Errorf("%+v: have %d denied, and %q", c, r.Denied, r.Warnings)
		}
	}
}
