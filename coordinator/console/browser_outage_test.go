//go:build console

package console

import (
	"context"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

// The page shows who is affected by an outage and which command resolves it, but only while it lasts.
func testOutage(t *testing.T, browser context.Context) {
	s := startStory(t, 90+55)
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	shows := func(words string) string { return `document.body.innerText.includes('` + words + `')` }
	impact := shows("in healthy regions are being denied")
	v.Await("it names the removal", impact+" && "+shows("quoratectl regions rm Frankfurt --force"))
	v.Picture("outage")
	s.set(func(s *story) { s.cut = "Frankfurt" })
	v.Do(chromedp.Navigate(serve(t, s, Config{Faults: s})))
	v.Await("a demo names its button instead", shows("Press Reconnect")+" && !"+shows("regions rm"))
	s.set(func(s *story) { s.cut = "" })
	s.set(func(s *story) { s.second = 90 + 66 })
	v.Await("the notice is gone", "!"+impact)
	s.set(func(s *story) { s.leaderless = true })
	v.Await("it names the recovery", impact+" && "+shows("quorate-coordinator recover"))
}
