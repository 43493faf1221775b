package accesslog

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/caller"
)

// readKeys returns the values of the last request of a log, and the doubts.
func readKeys(t *testing.T, text string, trusted []string, keys ...string) (values, doubts string) {
	t.Helper()
	var fields []Field
	for _, key := range keys {
		f, err := FieldFor(key, "")
		if err != nil {
			t.Fatal(err)
		}
		fields = append(fields, f)
	}
	l, err := New("log", strings.NewReader(text), "", fields)
	if err == nil && trusted != nil {
		l.Proxies, err = caller.NewAddresses(caller.AddressConfig{Trusted: trusted})
	}
	for err == nil {
		var r Request
		if r, err = l.Next(); err == nil {
			values = strings.Join(r.Values, " ")
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return values, strings.Join(l.Doubts(), " ")
}

func TestClientsBehindProxies(t *testing.T) {
	traefik := func(fields string) string {
		return `{"StartUTC":"2027-02-03T04:05:06Z","DownstreamStatus":200,` + fields + `}`
	}
	nginx := func(peer, list string) string {
		return peer + ` - - [03/Feb/2027:04:05:06 +0000] "GET / HTTP/1.1" 200 5 "-" "curl" "` + list + `"`
	}
	ours := []string{"10.0.0.0/8", "192.0.2.9"}
	for _, tt := range []struct {
		reason, line string // N stands for the number of the line
		trusted      []string
		client, want string
	}{
		{
			"a chain as the client", traefik(`"ClientHost":"203.0.113.N, 192.0.2.9"`), nil, "192.0.2.9",
			"--trusted-proxies 192.0.2.9,",
		},
		{"the same, trusted", traefik(`"ClientHost":"203.0.113.N, 192.0.2.9"`), ours, "203.0.113.6", ""},
		{
			"one of two is trusted", nginx("10.1.1.1", "203.0.113.N, 192.0.2.7"), ours, "192.0.2.7",
			"--trusted-proxies 192.0.2.7,",
		},
		{"both are trusted", nginx("10.1.1.1", "2001:db8::N, 192.0.2.9"), ours, "2001:db8::6", ""},
		{"a load balancer", nginx("10.1.1.1", "203.0.113.N"), nil, "10.1.1.1", "--map ip=http_x_forwarded_for"},
		{"a stranger names others", nginx("203.0.113.N", "198.51.100.1"), ours, "203.0.113.6", "may be a proxy"},
		{"no header", nginx("10.1.1.1", "-"), nil, "10.1.1.1", "All requests are from 10.1.1.1"},
		{"no proxy", nginx("203.0.113.N", "-"), nil, "203.0.113.6", ""},
		{
			"Cloudflare", traefik(`"ClientHost":"192.0.2.N","request_Cf-Connecting-Ip":"203.0.113.N"`), nil,
			"192.0.2.6", "--map ip=request_Cf-Connecting-Ip",
		},
	} {
		var text strings.Builder
		for n := 1; n <= 6; n++ {
			fmt.Fprintln(&text, strings.NewReplacer(".N", fmt.Sprint(".", n), ":N",
				fmt.Sprint(":", n)).Replace(tt.line))
		}
		client, doubts := readKeys(t, text.String(), tt.trusted, "ip")
		if client != tt.client || !strings.Contains(doubts, tt.want) || tt.want == "" && doubts != "" {
			t.Errorf("%s: have %s and %q, want %s and %q", tt.reason, client, doubts, tt.client, tt.want)
		}
	}
}

func TestRealTimeLogsOfCloudFront(t *testing.T) {
	const all = "0.004 200 312 POST https d1.cloudfront.net /cart?id=4 91 AMS1-C2 Zq== shop.example 0.005 HTTP/2.0 " +
		"IPv4 " +
		"curl/8 - - id=4 Miss 203.0.113.4 TLSv1.3"
	for columns, want := range map[string]string{
		"10.2.3.4 " + all:                         "203.0.113.4 POST shop.example /cart",
		"10.2.3.4 192.0.2.80 " + all:              "203.0.113.4 POST shop.example /cart",
		"2001:db8::7 404 GET shop.example /a?b=1": "2001:db8::7 GET shop.example /a",
		"203.0.113.4 200 /a":                      "203.0.113.4   /a",
	} {
		line := strings.ReplaceAll("1801627506.120 "+columns+"\n", " ", "\t")
		if have, _ := readKeys(t, line+line, []string{"10.0.0.0/8"}, "ip", "method", "host", "path"); have != want {
			t.Errorf("%s: have %q, want %q", columns, have, want)
		}
	}
}
