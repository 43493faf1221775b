package accesslog

import "testing"

func TestPreflights(t *testing.T) {
	const (
		nginx = `192.0.2.44 - - [19/May/2027:10:15:30 +0200] "OPTIONS /books HTTP/2.0" 204 0 "-" "Wget"`
		caddy = `{"ts":1810714530,"request":{"method":"OPTIONS","headers":`
	)
	for text, want := range map[string]bool{
		nginx:                            true,
		nginx + " origin=https://a.test": true,
		nginx + " origin=-":              false,
		nginx + " access_control_request_method=GET":                              true,
		nginx + " origin=https://a.test access_control_request_method=-":          false,
		caddy + `{"Origin":["a"],"Access-Control-Request-Method":["GET"]}}}`:      true,
		caddy + `{"Origin":["a"]}}}`:                                              false,
		caddy + `{}}}`:                                                            false,
		`{"time":1810714530,"method":"OPTIONS","http_origin":""}`:                 false,
		"time,method\n1810714530,OPTIONS":                                         true,
		"time,method,origin\n1810714530,GET,https://a.test":                       false,
		"time,method,Access-Control-Request-Method,user\n1810714530,OPTIONS,,ann": false,
	} {
		if _, all, err := readAll(t, text); err != nil || len(all) != 1 || all[0].IsPreflight != want {
			t.Errorf("%s: have %+v, %v; want a preflight: %t", text, all, err, want)
		}
	}
}
