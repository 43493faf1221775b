package traffic

import (
	"errors"
	"strings"
	"testing"
)

// A region's share holds 3 requests of a page of 8. The quiet clients are not played, but count in the share.
func TestRequestsThatWaitAreReported(t *testing.T) {
	dir := write(t, map[string]string{
		"eu": "time,user\n" + strings.Repeat("2025-12-15T00:01:00.500Z,ann\n", 8),
		"us": lines("bob", 0),
		"ap": lines("eve", 0),
	})
	inputs := []Input{{"eu", dir + "/eu"}, {"us", dir + "/us"}, {"ap", dir + "/ap"}}
	for settings, want := range map[string]string{
		"enforcement: strict":      "5 of the requests (50 %) would wait for another region.",
		"cold_start_wait: 0s":      "No request would wait",
		"enforcement: local_first": "No request would wait",
	} {
		rule := "- {key: user, rate_limit: {unit: minute, requests_per_unit: 10, quota: {" + settings + "}}}"
		r, err := Play(t.Context(), Options{Rules: document(rule), Inputs: inputs})
		if err != nil {
			t.Fatal(err)
		}
		var text, chart strings.Builder
		if err := errors.Join(r.Write(&text), r.WriteChart(&chart)); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(text.String(), want) || !strings.Contains(chart.String(), want) {
			t.Errorf("%s: want %q in the chart and in\n%s", settings, want, &text)
		}
	}
}
