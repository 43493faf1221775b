package accesslog

import (
	"fmt"
	"strings"
	"testing"
)

func TestAPathAsWrittenKeepsItsQuery(t *testing.T) {
	const (
		envoy  = `[2027-05-19T08:15:30.021Z] "GET %s HTTP/2" 200 - 0 90 7 6 "192.0.2.44" "Wget" "r-9" "a.test" "10.1.0.3:80"`
		object = `{"time":1810714530,"status":200,%s}`
	)
	for _, c := range []struct {
		field, format, value string
		normal, written      string
		advisesAsWritten     bool
	}{
		{"path", envoy, "/search?q=1", "/search", "/search?q=1", true},
		{"path", envoy, "/search", "/search", "/search", false},
		{"path", envoy, "/search?", "/search", "/search?", true},
		{"route=path", envoy, "/go?to=https://b.test/c#d", "/go", "/go?to=https://b.test/c", true},
		{"path", envoy, "https://a.test?to=/b", "/", "/?to=/b", true},
		{"path", object, `"path":"/search?q=1","response_flags":"-"`, "/search", "/search?q=1", true},
		{"path", object, `"request":{"uri":"/search?q=1"}`, "/search", "/search?q=1", false},
		{"path", object, `"uri":"/search","request_uri":"/search?q=1"`, "/search", "/search?q=1", false},
		{"path", object, `"cs-uri-stem":"/search","cs-uri-query":"q=1"`, "/search", "/search?q=1", false},
		{"path", object, `"cs-uri-stem":"/search","cs-uri-query":"-"`, "/search", "/search", false},
		{"path=uri", object, `"uri":"/search","args":"q=1"`, "/search", "/search", false},
	} {
		line := fmt.Sprintf(c.format, c.value)
		field := fieldsFor(t, c.field)[0]
		for i, f := range []Field{field, field.AsWritten()} {
			want := []string{c.normal, c.written}[i]
			l, all, err := readAll(t, line, f)
			if err != nil || len(all) != 1 || all[0].Values[0] != want {
				t.Errorf("%s: have %+v, %v; want %s", line, all, err, want)
			}
			if doubts := fmt.Sprint(l.Doubts()); strings.Contains(doubts, "--as-written") != (c.advisesAsWritten && i == 0) {
				t.Errorf("%s, read as %s: have the doubts %s", line, want, doubts)
			}
		}
	}
}

func TestAGatewaysOwnChecksAreNoRequests(t *testing.T) {
	const (
		check   = "/v1/check?domain=api&user=header:X-User"
		haproxy = `-:- [19/May/2027:08:15:30.021] <HTTPCLIENT> <HTTPCLIENT>/<HTTPCLIENT> 2/0/0/1/1 200 360 - - ---- ` +
			`2/0/0/0/0 0/0 {} "GET http://127.0.0.1:10081%s HTTP/1.1"`
		traefik = `{"time":1810714530,"DownstreamStatus":200,"RequestPath":%q}`
	)
	for _, format := range []string{haproxy, traefik} {
		for target, requests := range map[string]int{check: 0, "/v1/check?user=ann": 1, "/login?next=" + check: 1} {
			line := fmt.Sprintf(format, target)
			if l, all, err := readAll(t, line); err != nil || len(all) != requests || l.Other != 1-requests {
				t.Errorf("%s: have %d requests, %v; want %d", line, len(all), err, requests)
			}
		}
	}
}
