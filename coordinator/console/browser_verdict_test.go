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
- {key: user, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: token_bucket}}}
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

func TestTheConsoleSaysWhatAVerdictDependsOn(t *testing.T) {
	w := startLiveConsole(t, `
domain: shop
enforcement: local_first
descriptors:
- {key: user, rate_limit: {name: user, unit: hour, requests_per_unit: 1}}
- {key: team, descriptors: [{key: member, rate_limit: {unit: hour, requests_per_unit: 1}}]}
- {key: vip, rate_limit: {unlimited: true, replaces: [{name: user}]}}
- key: plan
  value: free
  descriptors:
  - key: org
    rate_limit:
      unit: year
      requests_per_unit: 1
      quota: &plan {algorithm: fixed_window, counter: calls, enforcement: local_first}
- key: plan
  value: enterprise
  descriptors:
  - {key: org, shadow_mode: true, rate_limit: {unit: year, requests_per_unit: 2, quota: *plan}}
`)
	for range 3 {
		w.check("us", "team=o%60brien&member=%60ls%60")
		w.check("us", "user=ann")
		w.check("us", "plan=enterprise&org=big")
		w.check("us", "plan=free&org=small")
	}
	w.shows("#keys", "user=ann")
	w.Do(chromedp.SendKeys("#find", "team=o`brien"+kb.Enter))
	w.shows("#why p", "as member=`ls`, team=o`brien: too little")
	w.Await("the search box is empty", `(document.querySelector('#find').value = '') === ''`)
	w.Do(chromedp.SendKeys("#find", "user=ann"+kb.Enter))
	w.shows("#why", "Another rule can lift this limit, if a further descriptor of the request matches the rule shop/vip")
	w.shows("#figures", "recorded completely since")
	w.Await("only commands are code", `[...document.querySelectorAll('#why code')].map(c => c.textContent).join() ===
		'quoratectl customers set --rate,quoratectl limits set'`)

	w.Do(chromedp.Click(`nav a[href$=customer]`))
	w.shows("#found-says", "No customer has a record")
	w.Do(chromedp.SendKeys("#find", "org=big"+kb.Enter))
	w.shows("#standing", "Over quota, still served")
	w.shows("#says", "It is the limit of plan=enterprise.")
	w.shows("#denials-say", "No denial is recorded. The leader has recorded denials completely since")
	w.checkLayouts("overage")
	w.Do(chromedp.SendKeys("#find", "org=small"+kb.Enter))
	w.shows("#standing", "Quota exhausted")
	w.shows("#denials", "2 requests in us")
	w.checkBrowserErrors()
}
