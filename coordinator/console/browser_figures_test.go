//go:build console

package console

import (
	"context"
	"testing"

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
		"why": "exclude what Frankfurt admitted and denied",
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

func testAgreement(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	s.drifts = true
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	v.Await("the page is complete", complete)
	const row = `document.querySelector('#keys .on .n').textContent`
	v.Await("the leader has counted on", `Number(`+row+`) > 38`)
	if !v.Is(text("why") + `.includes(' and ' + ` + row + ` + ' were denied')`) {
		t.Error("the list and the panel have different numbers of denials")
	}
	if !v.Is(text("found") + `.includes('A key below 100 % has denials if')`) {
		t.Error("the list does not explain denials of a key that is not used up")
	}
}
