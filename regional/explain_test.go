package regional

import (
	"net/url"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/memory"
)

func TestExplainSaysThatALiteralValueMatchesNoRule(t *testing.T) {
	t.Parallel()
	const rules = "{domain: api, descriptors: [{key: path, value: /search, rate_limit: {unlimited: true}}]}"
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: rules}}})
	a := l.agent(t, "us", "", memory.New())
	for path, want := range map[string]bool{"/search?q=1": true, "/search": false} {
		_, _, body := a.get(t, a.admin+"/v1/explain?domain=api&path="+url.QueryEscape(path))
		if !strings.Contains(body, "api/path=/search") || strings.Contains(body, "they match no rule") != want {
			t.Errorf("%s: have %s; want a note on literal values: %t", path, body, want)
		}
	}
}
