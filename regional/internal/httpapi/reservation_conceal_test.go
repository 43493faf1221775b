package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestAReservationFollowsRulesThatArriveDuringItsCheck(t *testing.T) {
	hasRules := false
	var settled enforce.Request
	h := Handler(Config{
		Decide: func(context.Context, enforce.Request) (enforce.Decision, error) {
			hasRules = true
			return admitted, nil
		},
		SettleOnce: func(_ context.Context, _ string, req enforce.Request) (enforce.Decision, error) {
			settled = req
			return admitted, nil
		},
		Conceal: func(req enforce.Request) enforce.Request {
			if !hasRules { // then every value may be a secret
				req.Descriptors = []enforce.Descriptor{
					{Entries: []rules.Entry{{Key: "login"}}, Digests: []string{rules.Digest("zoe")}},
				}
			}
			return req
		},
		TrustQuery: func(*http.Request) bool { return true },
	})
	var answer Allowed
	response := post(h, "/v1/check", `{"domain":"d","descriptors":[{"login":"zoe"}],"reserve":true}`)
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		t.Fatal(err)
	}
	if w := post(h, "/v1/settle", `{"reservation":"`+answer.Reservation+`","actual":0}`); w.Code != http.StatusOK {
		t.Fatalf("have %d %s", w.Code, w.Body)
	}
	if d := settled.Descriptors[0]; d.Digests != nil || d.Entries[0].Value != "zoe" {
		t.Errorf("it settles %+v", d)
	}
}
