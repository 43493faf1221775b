package blocklist

import (
	"fmt"
	"strings"
	"testing"
)

func TestAGeoBlockGivesItsMarkedAddresses(t *testing.T) {
	const both = "[[ip=203.0.113.0/24] [ip=2001:db8::1]] 0"
	for text, want := range map[string]string{
		"geo $bad {\n\tdefault 0;\n\t203.0.113.0/24 1;\n\t2001:db8::1 1;\n}\n":                                   both,
		"http {\r\ngeo $remote_addr $bad\r\n{\r\n203.0.113.0/24  \"scan\"; # May\r\n2001:db8::1 yes ;\r\n}\r\n}": both,
		"geo $bad {\nproxy 10.0.0.0/8;\nranges;\ndefault \"\";\n203.0.113.0-203.0.113.255 1;\n2001:db8::1 1;\n}": both,

		"geo $bad {\n203.0.113.0/24 1;\n203.0.113.7 0;\n}":         "[[ip=203.0.113.0/24]] 1",
		"geo $limited {\ndefault 1;\n10.0.0.0/8 0;\n}":             "[] 2",
		"geo $bad {\n203.0.113.0/24 1;\ninclude more.conf;\n}":     "[[ip=203.0.113.0/24]] 1",
		"geo $bad {\n203.0.113.0/24 1;\ndelete 203.0.113.0/25;\n}": "[[ip=203.0.113.0/24]] 1",
	} {
		list, err := Read(strings.NewReader(text), "ip")
		if err != nil {
			t.Errorf("%q: %v", text, err)
		} else if have := fmt.Sprint(list.Keys, list.Problems.Len()); have != want {
			t.Errorf("%q: have %s, want %s", text, have, want)
		}
	}
}
