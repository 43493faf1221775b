package main

import (
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
)

// twoFreePorts returns the first of two consecutive free ports.
func twoFreePorts(t *testing.T) string {
	t.Helper()
	for {
		first, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		port := first.Addr().(*net.TCPAddr).Port
		next, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port+1))
		first.Close()
		if err == nil {
			next.Close()
			return strconv.Itoa(port)
		}
	}
}

func TestRequestsWaitForTheFirstRulesInTheirDialect(t *testing.T) {
	t.Parallel()
	const rules = "domain: shop\ndescriptors:\n  - {key: user, rate_limit: {unit: hour, requests_per_unit: 10, quota: {standing_share: 1}}}\n"
	dir := t.TempDir()
	port := twoFreePorts(t)
	check := "http://127.0.0.1:" + port + "/v1/check?domain=shop&user=kim"
	write(t, dir, "shop.yaml", strings.Replace(rules, "hour", "huor", 1))
	p := start(t, dir, "--regions", "us", "--port", port, "--console-port", "0", "--dialect", "envoyproxy", "shop.yaml")
	p.says(t, "Until then, requests get status 503")
	if have := status(t, check); have != http.StatusServiceUnavailable {
		t.Errorf("with a mistake in the first rules: have %d, want 503", have)
	}
	write(t, dir, "shop.yaml", rules)
	p.says(t, "Ctrl-C to stop")
	for _, c := range []struct {
		hits string
		want int
	}{{"7", http.StatusOK}, {"7", http.StatusTooManyRequests}, {"1", http.StatusTooManyRequests}} {
		if have := status(t, check+"&hits="+c.hits); have != c.want {
			t.Errorf("%s hits: have %d, want %d", c.hits, have, c.want)
		}
	}
	p.interrupt(t)
}
