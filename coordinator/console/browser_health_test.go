//go:build console

package console

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

func TestTheHeaderNamesRegionsThatHaveNotConnected(t *testing.T) {
	v := browsertest.Open(t, browsertest.Start(t), serve(t, startStory(t, 4), Config{}))
	v.Await("the page is complete", complete)
	v.Is(`import(new URL('console/words.js', location)).then(words => window.healthOf = words.health)`)
	v.Await("the module is loaded", `window.healthOf`)
	for _, tt := range []struct {
		regions, joined int
		want            string
	}{
		{3, 3, "All regions connected,false"},
		{1, 1, "r0 is connected,false"},
		{3, 0, "No region is connected yet,false"},
		{2, 1, "r1 has not connected yet,true"},
		{4, 2, "r2 and r3 have not connected yet,true"},
		{30, 4, "26 of 30 regions have not connected yet,true"},
	} {
		regions := fmt.Sprintf(`Array.from({length: %d}, (_, i) => ({name: 'r' + i, joined: i < %d}))`, tt.regions, tt.joined)
		if !v.Is(fmt.Sprintf(`healthOf({regions: %s, coordinators: []}).join() === %q`, regions, tt.want)) {
			t.Errorf("with %d of %d regions, the header does not say %q", tt.joined, tt.regions, tt.want)
		}
	}
}
