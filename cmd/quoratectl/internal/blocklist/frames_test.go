package blocklist

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

func TestIndentedJSONReadsLikeItsCompactForm(t *testing.T) {
	read := func(text string) string {
		list, err := Read(strings.NewReader(text), "ip")
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(list.Keys, list.Problems.Len())
	}
	for compact, want := range map[string]string{
		`[{"ip":"192.0.2.1","note":"a"},{"ip":"192.0.2.2","note":"b"}]`: "[[ip=192.0.2.1] [ip=192.0.2.2]] 0",
		`[{"ip":"192.0.2.1","seen":{"by":"waf"}}]`:                      "[[ip=192.0.2.1]] 0",
		`{"ip":"192.0.2.1"}`:            "[[ip=192.0.2.1]] 0",
		`["192.0.2.1"]`:                 "[[ip=192.0.2.1]] 0",
		`{"data":[{"ip":"192.0.2.1"}]}`: "jq -r",
	} {
		for _, indent := range []string{"", "  ", "\t"} {
			var indented bytes.Buffer
			if err := json.Indent(&indented, []byte(compact), "", indent); err != nil {
				t.Fatal(err)
			}
			if have := read(indented.String()); have != read(compact) || !strings.Contains(have, want) {
				t.Errorf("%s\nhave %s, and compact %s, want %s", &indented, have, read(compact), want)
			}
		}
	}
}

func TestAListMayHaveWholeDigests(t *testing.T) {
	whole, short := "="+strings.Repeat("AB", 32), "="+strings.Repeat("ab", 16)
	for _, c := range []struct{ key, prefix string }{{"", "ip="}, {"", "token="}, {"ip", ""}, {"token", ""}} {
		list, err := Read(strings.NewReader(c.prefix+whole+"\n"+c.prefix+whole[:41]), c.key)
		if err != nil || len(list.Keys) != 1 || list.Keys[0][0].Value != short || list.Problems.Len() != 1 {
			t.Errorf("%+v: have %+v, %v", c, list, err)
		}
	}
}
