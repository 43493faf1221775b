//go:build console

package demo

import (
	"bytes"
	"context"
	"io"
	"os"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/quorate/quorate/coordinator/console/browsertest"
)

func TestPage(t *testing.T) {
	v := open(t, 200)
	v.Await("every region admits requests", `document.querySelectorAll('#parts .says').length === 3 && !/uses 0/.test(document.getElementById('parts').textContent)`)
	v.Picture("demo")
	v.Do(chromedp.SendKeys("#find", "fabrikam")) // at first, the visitors are nearer to their limits
	v.Await("the list has a customer with a balance", `/custom 100 a month \+ [\d,]+ balance/.test(document.getElementById('keys').textContent)`)
	v.Do(chromedp.Click(`nav a:not([aria-current])`), chromedp.WaitVisible("#accounts a"))
	v.Await("all records are listed", `document.querySelectorAll('#accounts a').length === 5`)
	v.Picture("demo-customers")
	v.Do(chromedp.Click(`#accounts a[href$="tailspin"]`), chromedp.WaitVisible("#blocks li"))
	v.Await("one customer is blocked", `document.getElementById('blocks').textContent.includes('card was declined')`)
	v.Picture("demo-blocked")
	v.Do(chromedp.SendKeys("#find", organisation+kb.Enter), chromedp.WaitVisible("#meters a"))
	v.Await("the organisation has its rate, keys and models",
		`document.querySelectorAll('#keys a, #meters a').length === 6 &&
		/^requests=pro custom 300 a minute.*Used now/.test(document.getElementById('rates').textContent)`)
	v.Picture("demo-organisation")
}

// The picture of the README goes to $PICTURE. It shows a healthy cluster, after a failover and a partition.
func TestPicture(t *testing.T) {
	file := os.Getenv("PICTURE")
	if file == "" {
		t.Skip("`make picture` takes it")
	}
	v := open(t, 1000)
	v.Show(1280, 599, "light")
	v.Await("a region is cut off", `document.querySelector('#regions [aria-label="Reconnect Frankfurt"]')`)
	time.Sleep(story + 48*time.Second) // the chart is full, and the region has recovered
	v.Save(file)
}

// open runs the demo, with real coordinators and agents, and opens its page.
func open(t *testing.T, rate uint32) *browsertest.View {
	browser := browsertest.Start(t)
	ctx, end := context.WithCancel(t.Context())
	says, out := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		_, err := Run(ctx, Options{Rate: rate, Burst: rate, Seed: 1, Console: "127.0.0.1:0", Out: out})
		out.Close()
		ended <- err
	}()
	t.Cleanup(func() {
		end()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	url := address(t, says)
	go io.Copy(io.Discard, says) //nolint:errcheck // until the demo has ended
	return browsertest.Open(t, browser, url)
}

// address reads the address of the page from what the demo prints.
func address(t *testing.T, says io.Reader) string {
	t.Helper()
	var text []byte
	for line := make([]byte, 1000); ; {
		n, err := says.Read(line)
		text = append(text, line[:n]...)
		if _, after, ok := bytes.Cut(text, []byte("open ")); ok {
			url, _, _ := bytes.Cut(after, []byte(" "))
			return string(url)
		}
		if err != nil {
			t.Fatalf("no address in %q: %v", text, err)
		}
	}
}
