//go:build console

package console_test

import (
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// validOutline is true if the page shows one h1, and no list has bare text.
const validOutline = `[...document.querySelectorAll('h1')].filter(h => h.checkVisibility() && h.innerText).length === 1
	&& ![...document.querySelectorAll('ul')].some(list => [...list.childNodes].some(n => n.data?.trim()))`

func TestACustomerWithoutABudgetIsExplainedAndFound(t *testing.T) {
	w := startLiveConsole(t, `
domain: api
descriptors:
- {key: user, rate_limit: {unit: month, requests_per_unit: 1000}}
---
domain: shop
strict: true
descriptors:
- {key: plan, value: pro, descriptors: [{key: org, rate_limit: {unit: hour, requests_per_unit: 4}}]}
`)
	w.check("us", "plan=Pro&org=acme")
	w.shows("#why", "type one in the search box")
	w.Do(chromedp.SendKeys("#find", "org=acme"+kb.Enter))
	w.shows("#why p", "ago in us, as org=acme, plan=Pro")
	w.Do(chromedp.SendKeys("#find", ", plan=Pro"+kb.Enter))
	w.shows("#why p", "Denied: no rule matches")
	w.checkLayouts("unmatched")
	w.Await("the first page has an outline", validOutline)

	w.Do(chromedp.Click(`nav a[href$=customer]`))
	w.shows("#found-says", "No customer has a record in api")
	w.Await("the list has an outline", validOutline)
	w.Do(chromedp.SendKeys("#find", "org=ac"+kb.Enter))
	w.Await("an error has an outline", `!document.querySelector('#problem').hidden && `+validOutline)
	w.Do(chromedp.SendKeys("#find", "me"+kb.Enter))
	w.shows("#denials", "No rule matches this descriptor")
	w.Await("a customer has an outline", validOutline)
	w.checkBrowserErrors()
}
