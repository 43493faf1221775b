//go:build console

package console

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

// text is a JavaScript expression for the text of an element.
func text(id string) string { return `document.getElementById('` + id + `').textContent` }

// Every denial count must note that it excludes a partitioned region, but only while the partition lasts.
func testUnknown(t *testing.T, browser context.Context) {
	s := startStory(t, 90+55)
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	caveats := map[string]string{
		"denied-is": "at least", "happens": "Denials in Frankfurt are unknown", "parts": "denials unknown",
		"fourth": "at least", "found": "Requests in Frankfurt are missing",
		"why": "not counting Frankfurt", "health-says": "Frankfurt has been unreachable", // it may be down
	}
	for id, caveat := range caveats {
		v.Await(id+" says "+caveat, text(id)+`.includes('`+caveat+`')`)
	}
	s.set(func(s *story) { s.second = 90 + 66 })
	for id, caveat := range caveats {
		v.Await(id+" is sure again", `!`+text(id)+`.includes('`+caveat+`')`)
	}
}

// The spike in Tokyo uses the whole limit, so admitted traffic reaches the limit line, and denials are stacked on top.
func testDenialsInTheChart(t *testing.T, browser context.Context) {
	v := browsertest.Open(t, browser, serve(t, startStory(t, 90+79), Config{}))
	v.Await("the page is complete", complete)
	const shapes = `const [line, admitted, denied] = ['.most', '.sum-edge', '.over'].map(c => document.querySelector('#chart ' + c).getBBox());`
	for what, holds := range map[string]string{
		"admitted requests reach the line":    `Math.abs(admitted.y - line.y) < 8`,
		"denials rise above the line":         `denied.y < line.y - 20`,
		"denials lie on the admitted traffic": `Math.abs(denied.y + denied.height - admitted.y - admitted.height) < 1`,
	} {
		if !v.Is(`(() => {` + shapes + ` return ` + holds + `})()`) {
			t.Errorf("want that %s", what)
		}
	}
}

// The first key has 5 a minute, and seven times as many requests. The regions' shares are fractions.
func testSharesAndScale(t *testing.T, browser context.Context) {
	v := browsertest.Open(t, browser, serve(t, startStory(t, 4), Config{}))
	v.Await("the page is complete", complete)
	const isBroken = `document.querySelector('#break path').checkVisibility()`
	if v.Is(isBroken) {
		t.Error("a peak below twice the limit breaks the scale")
	}
	v.Do(chromedp.Click("#keys button"))
	v.Await("the chart shows the row", text("title")+`.includes('5 requests a minute')`)
	v.Await("the shares add up to the limit", `(() => {
		const shares = [...document.querySelectorAll('#parts .num b')].map(b => Number(b.textContent))
		const sum = shares.reduce((a, b) => a + b)
		return sum > 4.6 && sum < 5.001 && !shares.every(Number.isInteger)
	})()`)
	v.Await("the middle tick is exact", text("scale")+`.includes('2.5')`)
	v.Await("the scale has a break", isBroken+` && `+text("legend-break")+`.includes('times smaller')`)
	v.Await("a long edit takes one line", `document.getElementById('changes').innerText.includes('7 rules were edited') &&
		!document.getElementById('changes').innerText.includes('Added the rule for email')`)
	for _, scheme := range []string{"light", "dark"} {
		v.Show(1280, 1400, scheme)
		v.Picture("small-limit-" + scheme)
	}
}

func testShadow(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	s.keys = storyKeys(4)
	s.keys[0].Shadow = true
	s.keys[1].ShadowDenied = 1200
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	v.Await("the list marks the denials", text("keys")+`.includes('33 (shadow)') &&`+
		text("keys")+`.includes('4,200 (1,200 shadow)')`)
	v.Do(chromedp.Click("#keys button"))
	v.Await("the chart marks them", text("denied-is")+` === 'Denied (shadow)' &&`+
		text("happens")+`.includes('Shadow mode admits these requests anyway')`)
	s.set(func(s *story) { s.inShadow = true })
	v.Await("a banner names the switch", text("shadow")+`.startsWith('Shadow mode is on for demo in Frankfurt.')`)
	v.Show(390, 1900, "light")
	v.Await("the marks fit a phone", browsertest.NothingIsCutOff)
	v.Show(1280, 1200, "light")
	v.Picture("shadow")
}

func testAgreement(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	s.drifts = true
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	v.Await("the page is complete", complete)
	v.Do(chromedp.Click("#keys button"))
	const row = `document.querySelector('#keys .on .n').textContent`
	v.Await("the leader has counted on", `Number(`+row+`) > 38 && `+text("why-for")+`.startsWith('address')`)
	if !v.Is(text("why") + `.includes(' and ' + ` + row + ` + ' denied')`) {
		t.Error("the list and the panel have different numbers of denials")
	}
	if !v.Is(text("found") + `.includes('A key below 100 % has denials if')`) {
		t.Error("the list does not explain denials of a key that is not used up")
	}
}
