//go:build console

package console

import (
	"context"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/coordinator/console/browsertest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// storyKey is the key that the story is about.
const storyKey = "demo|api=public"

// serve serves the page for a story. Like the demo's, it opens on the story's key.
func serve(t *testing.T, s *story, cfg Config) string {
	t.Helper()
	cfg.Cluster = NewCluster(nil, s.address)
	cfg.Featured = storyKey
	t.Cleanup(cfg.Cluster.Close)
	server := httptest.NewServer(New(cfg))
	t.Cleanup(server.Close)
	return server.URL
}

// set changes the story.
func (s *story) set(change func(*story)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(s)
}

// complete is true when the page shows figures, and has explained a key.
const complete = `document.body.dataset.state === 'live' && document.querySelector('#why p') && document.querySelector('#changes li')`

func TestPage(t *testing.T) {
	browser := browsertest.Start(t)
	for name, test := range map[string]func(*testing.T, context.Context){
		"moments": testMoments, "values are text": testMarkup, "keyboard": testKeyboard, "buttons": testButtons,
		"no leader, then no server": testLoss, "empty": testEmpty, "long lists of long keys": testLongList,
		"what is not known": testUnknown, "denials lie on the traffic": testDenialsInTheChart, "list and panel agree": testAgreement,
		"outage": testOutage, "shares and the scale": testSharesAndScale, "shadow mode": testShadow,
	} {
		t.Run(name, func(t *testing.T) { test(t, browser) })
	}
}

// Four moments, on a desk and on a phone, light and dark.
func testMoments(t *testing.T, browser context.Context) {
	for _, m := range []struct {
		name   string
		second int64
		says   string
	}{
		{"calm", 4, "All regions connected"},
		{"moves", 90 + 17, "All regions connected"},
		{"cut-off", 90 + 52, "Frankfurt has been partitioned"},
		{"crowd", 90 + 75, "All regions connected"},
	} {
		s := startStory(t, m.second)
		if cutFor(m.second) > 0 {
			s.cut = "Frankfurt"
		}
		v := browsertest.Open(t, browser, serve(t, s, Config{Faults: s}))
		v.Await("the page is complete", complete)
		if !v.Is(`document.getElementById('health-says').textContent.startsWith('` + m.says + `')`) {
			t.Errorf("%s: the page does not say %q", m.name, m.says)
		}
		for _, size := range []struct {
			name          string
			width, height int64
		}{{"desk", 1440, 1500}, {"phone", 390, 1500}} {
			for _, scheme := range []string{"light", "dark"} {
				v.Show(size.width, size.height, scheme)
				v.Await("nothing is wider than the screen", `document.documentElement.scrollWidth <= innerWidth`)
				v.Picture(m.name + "-" + size.name + "-" + scheme)
			}
		}
		if all := v.Complaints(); len(all) > 0 {
			t.Errorf("%s: the browser complains: %s", m.name, strings.Join(all, "\n"))
		}
	}
}

// A key may hold anything. It is shown as text, and nothing of it runs.
func testMarkup(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	evil := `user=<script>hacked=1</script><img src=x onerror=hacked=1>"'>&amp;`
	s.keys = []*quoratev1.KeyActivity{{Key: []byte("k"), Descriptor_: evil, Rule: evil, Name: evil, RequestsPerUnit: 5, Unit: "minute", Multiplier: 1, Used: 1, Denied: 3}}
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	v.Await("the page is complete", complete)
	if !v.Is(`document.querySelector('#keys button').textContent === ` + strconv.Quote(evil)) {
		t.Error("the key is not shown as it is")
	}
	if v.Is(`window.hacked || document.querySelector('main img, main script')`) {
		t.Error("a value has become a part of the page")
	}
}

func testKeyboard(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	v.Await("the page is complete", complete)
	v.Do(chromedp.KeyEvent("/"), chromedp.KeyEvent("acme"))
	v.Await("the leader is asked for the text", `document.getElementById('found').textContent.startsWith('Matching keys')`)
	v.Await("the health is not read aloud in place of the answer", `document.getElementById('spoken').textContent === 'All regions connected'`)
	asked := "" // an older poll can come last, until the next one
	for end := time.Now().Add(time.Minute); asked != "acme"; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the leader is asked for %q", asked)
		}
		s.set(func(s *story) { asked = s.asked.GetFind() })
	}
	v.Do(chromedp.Focus("#keys tr:nth-child(2) button"), chromedp.KeyEvent(kb.Enter))
	const denied = "Denied for another second: the limit of 200 per second"
	v.Await("the second key is explained",
		text("why-for")+` === 'api_key=acme' && document.querySelector('#why p').textContent.startsWith('`+denied+`')`)
	v.Await("each region has a row", `document.querySelectorAll('#verdicts li').length === 3`)
	v.Await("the answer is read aloud", text("answered")+`.startsWith('api_key=acme: `+denied+`')`)
	v.Await("the chart shows the key", text("title")+`.includes('200 requests a second')`)
	s.set(func(s *story) {
		s.keys = append([]*quoratev1.KeyActivity{{Key: []byte("new"), Descriptor_: "user=new", Unit: "minute", RequestsPerUnit: 5, Denied: 9}}, storyKeys(4)[1:]...)
	})
	v.Await("a new key takes the place of one that is gone", `document.querySelector('#keys tr:first-child button').textContent === 'user=new'`)
	if !v.Is(`document.activeElement === document.querySelector('#keys tr:nth-child(2) button')`) {
		t.Error("the focus has left its key")
	}
	v.Do(chromedp.Focus("#plot"), chromedp.KeyEvent(kb.ArrowLeft), chromedp.KeyEvent(kb.ArrowLeft), chromedp.KeyEvent(kb.ArrowLeft))
	v.Await("the chart tells of two seconds ago", `document.getElementById('plot').getAttribute('aria-valuetext').startsWith('2 s ago: 1')`)
}

func testButtons(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	v := browsertest.Open(t, browser, serve(t, s, Config{Faults: s}))
	v.Await("the page is complete", complete)
	v.Do(chromedp.Click(`#regions [aria-label="Partition Tokyo"]`))
	v.Await("it says at once what happens",
		`document.getElementById('health-says').textContent === 'Partitioning Tokyo …'`)
	v.Await("Tokyo can be connected again", `document.querySelector('#regions [aria-label="Reconnect Tokyo"]')`)
	v.Do(chromedp.Click(`#regions [aria-label="Reconnect Tokyo"]`), chromedp.Click("#stop"))
	v.Await("the leader can be stopped again", `!document.getElementById('stop').disabled`)
	s.set(func(s *story) {
		if s.cut != "" || s.stopped != 1 {
			t.Errorf("have region %q cut off, and %d leaders stopped", s.cut, s.stopped)
		}
	})
}

// The last picture stays, and the page says what it does not know.
func testLoss(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	cluster := NewCluster(nil, s.address)
	defer cluster.Close()
	server := httptest.NewServer(New(Config{Cluster: cluster}))
	v := browsertest.Open(t, browser, server.URL)
	v.Await("the page is complete", complete)
	s.set(func(s *story) { s.leaderless = true })
	const old = `document.body.classList.contains('lost') && document.getElementById('happens').textContent.includes('s ago') && document.querySelector('#chart path')`
	v.Await("it says that there is no leader", `document.getElementById('health-says').textContent === 'The coordinators have no leader' && `+old)
	v.Await("the election lasts for some seconds", `/from ([4-9]|\d\d) s ago/.test(`+text("happens")+`)`)
	v.Is(`(window.states = [], new MutationObserver(() => document.body.classList.contains('lost') ||
		states.push(document.body.dataset.state)).observe(document.body, {attributes: true}))`)
	s.set(func(s *story) { // the next leader has heard of no request yet
		s.leaderless = false
		s.empty = true
		s.elections++
	})
	v.Await("the leader answers", "states.length")
	if v.Is(`states[0] === 'empty'`) {
		t.Error("the chart gives way at a new leader's first answer")
	}
	s.set(func(s *story) { s.empty = false })
	back := `document.getElementById('health-says').textContent === 'All regions connected' && !document.body.classList.contains('lost')`
	v.Await("the leader is back", back)
	s.set(func(s *story) { s.busy = true })
	v.Await("it says what the problem is",
		`document.getElementById('happens').textContent.includes('The coordinators are unavailable.') &&
		document.querySelector('#coordinators .leads') && `+old)
	if !v.Is(`!document.body.innerText.includes('too busy')`) {
		t.Error("the page shows the error to those who have not asked")
	}
	v.Do(chromedp.Click("#error summary"))
	v.Await("the details have the error", `document.body.innerText.includes('too busy')`)
	v.Picture("lost")
	s.set(func(s *story) { s.busy = false })
	v.Await("the leader answers again", back)
	server.Close()
	v.Await("it says how old it is", `document.getElementById('health-says').textContent === 'No current data' && `+old)
	if v.Is(`/responds in|keep enforcing/.test(document.body.innerText)`) {
		t.Error("the page claims to know how the regions are")
	}
}

func testEmpty(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	s.empty = true
	v := browsertest.Open(t, browser, serve(t, s, Config{Faults: s, Try: func() string { return "curl localhost:8080" }}))
	const button = `document.querySelector('#regions [aria-label="Partition Tokyo"]')?.offsetWidth > 0`
	v.Await("it says what to try", button+` && document.body.dataset.state === 'empty' && document.querySelector('#blank-says code').textContent === 'curl localhost:8080'`)
	v.Picture("empty")
	s.set(func(s *story) { s.empty = false })
	v.Await("the figures come", complete)
	v.Do(chromedp.Click("#keys tr:nth-child(3) button"))
	v.Await("a limit by the day is explained", `document.getElementById('why-for').textContent === 'team=search'`)
	// The story's list has this key at 91 %, but its Explain denies it, and the page must not contradict that.
	const agreesWithExplain = `document.getElementById('blank-says').textContent.startsWith('100 % is used')`
	v.Await("it has a bar in place of a chart", button+` && document.body.dataset.state === 'slow' && `+agreesWithExplain)
	v.Picture("slow")
	v.Do(chromedp.Click("#back"))
	v.Await("the chart is back", complete)
}

func testLongList(t *testing.T, browser context.Context) {
	s := startStory(t, 4)
	s.keys = nil
	for i := range 23 {
		text := "plan=enterprise, org=northwind-traders-international-holdings-" + strconv.Itoa(i+1)
		s.keys = append(s.keys, &quoratev1.KeyActivity{
			Key: []byte(text), Descriptor_: text, Rule: "api/plan=enterprise|org", Name: "minute",
			RequestsPerUnit: 60, Unit: "minute", Multiplier: 1, Used: 1, Denied: 12_345,
		})
	}
	v := browsertest.Open(t, browser, serve(t, s, Config{}))
	v.Await("the page is complete", complete)
	v.Await("the limit has no raw name", `document.querySelector('#keys td.soft').textContent === '60 a minute'`)
	for _, width := range []int64{390, 1366} {
		v.Show(width, 1900, "light")
		v.Await("all text can be read", browsertest.NothingIsCutOff)
		v.Picture("long-keys-" + strconv.FormatInt(width, 10))
	}
	lists := func(rows string, last int) string {
		return `document.querySelector('#keys-pages span').textContent === '` + rows + `' &&
			document.querySelector('#keys tr:last-child button').textContent.endsWith('-` + strconv.Itoa(last) + `')`
	}
	v.Await("the first page is shown", lists("1 to 10", 10))
	v.Do(chromedp.Click("#keys-pages .next"))
	v.Await("the second page is shown", lists("11 to 20", 20))
	v.Do(chromedp.Focus("#keys-pages .next"), chromedp.KeyEvent(kb.Enter))
	v.Await("the last page is shown", lists("21 to 23", 23)+` && document.querySelector('#keys-pages .next').disabled`)
	v.Await("the focus stays in the pager", `document.activeElement.matches('#keys-pages .previous')`)
	v.Do(chromedp.Click("#keys-pages .previous"))
	v.Await("the second page is back", lists("11 to 20", 20))
}
