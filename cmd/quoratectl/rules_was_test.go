package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestASecondLimitRefillsNothingWithWas(t *testing.T) {
	t.Parallel()
	for _, enforcement := range []string{"strict", "local_first", "per_region"} {
		t.Run(enforcement, func(t *testing.T) {
			t.Parallel()
			document := func(limits string) string {
				return "{domain: shop, enforcement: " + enforcement + ", descriptors: [{key: user, " + limits + "}]}"
			}
			two := func(block string) string {
				return document("rate_limits: [{name: hourly, unit: hour, requests_per_unit: 5, quota: {" + block + "}}, " +
					"{name: spike, unit: second, requests_per_unit: 50}]")
			}
			s := startShopWith(t, document("rate_limit: {unit: hour, requests_per_unit: 5}"))
			s.awaitAdmitted("us", "user=ann&hits=5")
			s.expect(cli.OK, "limits set user=bob 7/hour --for 1h", "7 per hour until")

			s.expectOutput("rules apply --dry-run "+s.ruleFile("shop", two("")), cli.OK, "add `was: \"\"`")
			s.expectOutput("rules apply "+s.ruleFile("shop", two(`was: ""`)), cli.OK, "keeps its counters")
			s.await("the edit is in effect", func() bool {
				return strings.Contains(s.expectOutput("rules get", cli.OK), "in force now")
			})
			s.check("us", "user=ann", http.StatusTooManyRequests)
			s.awaitAdmitted("us", "user=new&hits=5")
			s.expect(cli.OK, "limits ls", "hourly")
			s.expect(cli.OK, "limits rm user=bob --limit hourly", "")
		})
	}
}
