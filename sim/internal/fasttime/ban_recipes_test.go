package fasttime

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// bansOfTheManual returns the `ban` of the recipe for an API, and that of the recipe for logins.
func bansOfTheManual(t *testing.T) (api, logins string) {
	t.Helper()
	page, err := os.ReadFile("../../../docs/rules.md")
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`ban: \{.*?\}`).FindAllString(string(page), -1)
	if len(found) != 2 {
		t.Fatalf("the page has the bans %q, want two", found)
	}
	return found[1], found[0]
}

func isBanned(d enforce.Decision) bool { return d.Statuses[0].Reason == enforce.Blocked }

// bansPool reports whether workers who share an address are banned within 40 seconds. Each sends until it is denied,
// and then pauses.
func (w *world) bansPool(regions []string, workers int, pause time.Duration) (banned bool) {
	address := fmt.Sprint(workers, " workers, every ", pause)
	every(pause, 40*time.Second, func(round int) {
		for worker := 0; worker < workers && !banned; worker++ {
			region := regions[(round+worker)%len(regions)]
			d := w.visit(region, address)
			for !d.Over {
				d = w.visit(region, address)
			}
			banned = isBanned(d)
		}
	})
	return banned
}

func TestWhomTheBanForAnAPIHits(t *testing.T) {
	t.Parallel()
	const shortestRetryAfter = time.Second
	recipe, _ := bansOfTheManual(t)
	for ban, spared := range map[string]int{recipe: 8, "ban: {after: 10s, within: 1m, for: 10m}": 2} {
		doc := visitorRules("local_first, "+ban, "unit: minute, requests_per_unit: 60")
		runVisitors(t, 3, doc, func(w *world, names []string) {
			for _, workers := range []int{2, 3, 8} {
				if have := w.bansPool(names[:1], workers, shortestRetryAfter); have != (workers > spared) {
					t.Errorf("%s: %d polite workers are banned: %t", ban, workers, have)
				}
			}
			if !w.bansPool(names[2:], 1, 40*time.Millisecond) || !w.bansPool(names, 1, 30*time.Millisecond) {
				t.Errorf("%s: a client that does not wait is not banned", ban)
			}
		})
	}
}

func TestWhomTheBanForLoginsHits(t *testing.T) {
	t.Parallel()
	doc := localFirstLogins(t)
	if _, recipe := bansOfTheManual(t); !strings.Contains(doc, recipe) {
		t.Fatalf("logins.yaml lacks the manual's %s", recipe)
	}
	runVisitors(t, 3, doc, func(w *world, _ []string) {
		every(time.Minute/100, time.Minute, func(i int) {
			w.tryPassword("eu", fmt.Sprint("user ", i))
			w.tryPassword("us", "victim") // the limit of the login denies these
		})
		for region, want := range map[string]bool{"eu": true, "us": false} {
			office := descriptor("remote_address", "office-"+region)
			req := enforce.Request{Domain: "logins", Descriptors: []enforce.Descriptor{office}}
			d, err := w.regions["ap"].agents[0].Decide(w.t.Context(), req)
			if err != nil || isBanned(d) != want {
				t.Errorf("the guesser in %s: have %+v, %v, want banned: %t", region, d, err, want)
			}
		}
	})
}
