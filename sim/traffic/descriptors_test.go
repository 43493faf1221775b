package traffic

import (
	"fmt"
	"strings"
	"testing"
)

func TestValuesCountAsInTheAgent(t *testing.T) {
	const log = `time,ip,url
1810714530,2001:db8:0:1::1,https://Books.test/pay
1810714531,2001:db8:0:1::2,https://books.test:443//pay/
1810714532,2001:db8:0:2::1,https://books.test/p%61y?now
`
	const one = ", rate_limit: {unit: hour, requests_per_unit: 1}}"
	for _, c := range []struct {
		rule   string
		o      Options
		denied int
	}{
		{"key: ip", Options{}, 1},
		{"key: ip", Options{IPv6Bits: 48}, 2},
		{"key: ip", Options{AsWritten: true}, 0},
		{"key: ip, range: '2001:db8::/32', share_threshold: true", Options{}, 2},
		{"key: path, value: /pay/", Options{}, 2},
		{"key: host, value: BOOKS.test", Options{}, 2},
	} {
		c.o.Rules, c.o.Inputs, c.o.Stdin = document("- {"+c.rule+one), []Input{{"eu", "-"}}, strings.NewReader(log)
		r, err := Play(t.Context(), c.o)
		if err != nil || r.Denied != c.denied || !strings.Contains(fmt.Sprint(r.Read), "CSV; time from time") {
			t.Errorf("%s: have %+v, %v, want %d denied", c.rule, r, err, c.denied)
		}
	}
}

func TestADirectoryCountsAsInTheAgent(t *testing.T) {
	const log = "time,url\n1810714530,/admin/?page=2\n1810714531,/admin\n1810714532,/administrator\n"
	const closed = "- {key: path, value: /admin/*, rate_limit: {unit: hour, requests_per_unit: 0}}\n"
	for others, denied := range map[string]int{"": 2, "- {key: path, rate_limit: {unit: hour, requests_per_unit: 9}}": 1} {
		o := Options{Rules: document(closed + others), Inputs: []Input{{"eu", "-"}}, Stdin: strings.NewReader(log)}
		if r, err := Play(t.Context(), o); err != nil || r.Denied != denied {
			t.Errorf("beside %q: have %+v, %v, want %d denied", others, r, err, denied)
		}
	}
}

func TestALogWithoutRequestsNamesWhatIsMissing(t *testing.T) {
	_, err := Play(t.Context(), Options{
		Rules:  document("- {key: user, rate_limit: {unit: hour, requests_per_unit: 1}}"),
		Inputs: []Input{{"eu", "-"}}, Stdin: strings.NewReader(`{"time":1810714530,"who":"ann"}`),
	})
	if err == nil || !strings.Contains(err.Error(), "the rules need user, but the log has time, who") {
		t.Errorf("have %v", err)
	}
}
