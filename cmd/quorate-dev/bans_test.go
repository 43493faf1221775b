package main

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

const banningRules = `domain: shop
enforcement: local_first
descriptors:
- key: user
  rate_limit: {unit: hour, requests_per_unit: 1, quota: {ban: {denials_per_second: 1, after: 1s, within: 1m, for: 1h}}}
`

// firstAgent waits for the welcome message, and returns the first agent URL in it.
func (p *program) firstAgent(t *testing.T) string {
	t.Helper()
	p.says(t, "Ctrl-C")
	return "http://" + regexp.MustCompile(`curl -i '(.*?)/v1`).FindStringSubmatch(p.said())[1]
}

func TestEachBanIsPrintedOnce(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "shop.yaml", banningRules)
	p := start(t, dir, "shop.yaml")
	agent := p.firstAgent(t)
	for _, user := range []string{"user=mal", "user=eve"} {
		deadline := time.Now().Add(time.Minute)
		for !strings.Contains(p.said(), user) && time.Now().Before(deadline) {
			status(t, agent+"/v1/check?domain=shop&"+user)
			time.Sleep(50 * time.Millisecond)
		}
		p.says(t, user+` is banned for 1h .*rule shop/user.*\n.*quoratectl unblock .*--domain shop `+user)
	}
	write(t, dir, "shop.yaml", banningRules+"- {key: user, value: mal, rate_limit: {unlimited: true}}\n")
	p.says(t, `New rules do not lift bans \(2 in effect\)`)
	if have := strings.Count(p.said(), " is banned "); have != 2 {
		t.Errorf("have %d lines for two bans", have)
	}
}
