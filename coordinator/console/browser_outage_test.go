//go:build console

package console

import (
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

// The page says who suffers from an outage and which command ends it, and only as long as it lasts.
func testOutage(t *testing.T, browser context.Context) {
	s := startStory(t, 90+55)
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	shows := func(words string) string { return `document.body.innerText.includes('` + words + `')` }
	harm := shows("in healthy regions are being denied")
	v.Await("it names the removal", harm+" && "+shows("quoratectl regions rm Frankfurt --force"))
	v.Picture("outage")
	s.set(func(s *story) { s.second = 90 + 66 })
	v.Await("the notice is gone", "!"+harm)
	s.set(func(s *story) { s.leaderless = true })
	v.Await("it names the recovery", harm+" && "+shows("quorate-coordinator recover"))
}
