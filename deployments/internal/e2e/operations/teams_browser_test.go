//go:build console

package operations

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

// The cluster has mTLS. One console may read all domains, and the other one only that of a team.
func TestTheConsoleWithCertificatesInABrowser(t *testing.T) {
	c := startTeams(t)
	browser := browsertest.Start(t)
	for who, seesOthers := range map[string]bool{"reader/all": true, "reader/eg/http/bob": false} {
		v := browsertest.Open(t, browser, c.startConsole(t, who))
		shows := func(selector, text string) {
			t.Helper()
			v.Await(selector+" has "+text,
				fmt.Sprintf("document.querySelector(%q)?.innerText.includes(%q)", selector, text))
		}
		checkOthers := func(page string) {
			t.Helper()
			if v.Is(`document.body.textContent.includes('zoe')`) != seesOthers {
				t.Errorf("%s, %s: want that the other team's customer is shown: %t", who, page, seesOthers)
			}
			v.Picture(strings.ReplaceAll(who, "/", "-") + "-" + page)
		}
		shows("#health", "us is connected")
		shows("#changes", "customer=ann2")
		v.Do(chromedp.SendKeys("#find", "eg/http customer=ann"+kb.Enter))
		shows("#why p", "Admitted: within")
		checkOthers("limits")
		v.Do(chromedp.Click("#customer"))
		shows("#edits", "Topped up 7,777")
		shows("#standing", "Not blocked")
		v.Do(chromedp.Click(`nav a[href$=customer]`))
		shows("#accounts", "customer=ann")
		checkOthers("customers")
		if all := v.Complaints(); len(all) > 0 {
			t.Errorf("%s: the browser complains: %s", who, strings.Join(all, "\n"))
		}
	}
}
