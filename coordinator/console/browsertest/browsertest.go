//go:build console

// Package browsertest drives a real Chromium in tests.
package browsertest

import (
	"bytes"
	"context"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// chromium is the program to drive: $CHROMIUM, or the first one in the PATH.
func chromium(t testing.TB) string {
	t.Helper()
	for _, name := range []string{os.Getenv("CHROMIUM"), "chromium", "chromium-browser", "google-chrome"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatal("cannot find Chromium. `make test-console` installs it on Debian. Elsewhere install it, " +
		"and set CHROMIUM to its path")
	return ""
}

// NothingIsCutOff is true if the page fits the screen, and each text of its lists and headings fits its element.
const NothingIsCutOff = `document.documentElement.scrollWidth <= visualViewport.width * visualViewport.scale + 1 &&
	[...document.querySelectorAll('h1, td, td *, .rows li, .rows li *')].every(e => e.scrollWidth <= e.clientWidth + 1)`

// View is a page in a real browser.
type View struct {
	context.Context
	t testing.TB

	mu       sync.Mutex
	problems []string // what the browser has complained about
}

// Start starts a browser, which ends with the test.
func Start(t testing.TB) context.Context {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(chromium(t)), chromedp.UserDataDir(t.TempDir()), chromedp.StartTimeout(time.Minute),
		chromedp.DisableGPU, chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true),
	)
	if os.Getuid() == 0 {
		options = append(options, chromedp.NoSandbox)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 8*time.Minute)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewExecAllocator(ctx, options...)
	t.Cleanup(cancel)
	ctx, cancel = chromedp.NewContext(ctx)
	t.Cleanup(cancel)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatalf("start Chromium: %v", err)
	}
	return ctx
}

// Open opens a page in a tab of its own.
func Open(t testing.TB, browser context.Context, url string) *View {
	t.Helper()
	ctx, cancel := chromedp.NewContext(browser)
	t.Cleanup(cancel)
	v := &View{Context: ctx, t: t}
	messages := chromedp.Console(ctx)
	go func() { // until the tab is closed
		for m, err := range messages {
			if err == nil && (m.Type == "error" || m.Type == "warning" || m.IsException()) {
				v.mu.Lock()
				v.problems = append(v.problems, m.String()+" "+m.URL)
				v.mu.Unlock()
			}
		}
	}()
	v.Show(1440, 900, "light")
	v.Do(chromedp.Navigate(url))
	return v
}

// Show changes the size of the screen and the colour scheme.
func (v *View) Show(width, height int64, scheme string) {
	v.t.Helper()
	var as []chromedp.EmulateViewportOption
	if width < 600 {
		as = append(as, chromedp.EmulateMobile, chromedp.EmulateTouch, chromedp.EmulateScale(2))
	}
	v.Do(chromedp.EmulateViewport(width, height, as...))
	if _, err := chromedp.Call(v, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"},
	}}); err != nil {
		v.t.Fatal(err)
	}
}

func (v *View) Do(actions ...chromedp.Action[chromedp.Void]) {
	v.t.Helper()
	ctx, cancel := context.WithTimeout(v, 2*time.Minute) // an action waits for its element without a limit
	defer cancel()
	if err := chromedp.Do(ctx, actions...); err != nil {
		v.t.Fatal(err)
	}
}

// Is evaluates a JavaScript expression. The page forbids what chromedp.Poll needs.
func (v *View) Is(expression string) bool {
	v.t.Helper()
	ok, err := v.evaluate(expression)
	if err != nil {
		v.t.Fatalf("%s: %v", expression, err)
	}
	return ok
}

func (v *View) evaluate(expression string) (bool, error) {
	return chromedp.Run(v, chromedp.Evaluate[bool]("!!("+expression+")"))
}

// Await waits until a JavaScript expression is true.
func (v *View) Await(what, expression string) {
	v.t.Helper()
	end := time.Now().Add(time.Minute)
	for {
		ok, err := v.evaluate(expression) // it fails while the browser goes to another page
		if err == nil && ok {
			return
		}
		if time.Now().After(end) {
			text, _ := chromedp.Run(v, chromedp.Text("body")) // for the message
			v.t.Fatalf("timed out waiting until %s (last error: %v); the page says\n%s\n%s",
				what, err, text, strings.Join(v.Complaints(), "\n"))
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func (v *View) Complaints() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.problems
}

// Picture writes a picture of the page into the directory $PICTURES, if it is set.
func (v *View) Picture(name string) {
	v.t.Helper()
	dir := os.Getenv("PICTURES")
	if dir == "" {
		return
	}
	png, err := chromedp.Run(v, chromedp.CaptureScreenshot())
	if err != nil {
		v.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, name+".png"), png, 0o644); err != nil {
		v.t.Fatal(err)
	}
}

// Save writes a small picture of the page.
func (v *View) Save(file string) {
	v.t.Helper()
	shot, err := chromedp.Run(v, chromedp.CaptureScreenshot())
	if err != nil {
		v.t.Fatal(err)
	}
	picture, err := png.Decode(bytes.NewReader(shot))
	if err != nil {
		v.t.Fatal(err)
	}
	var small bytes.Buffer
	if err := (&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&small, picture); err != nil {
		v.t.Fatal(err)
	}
	if small.Len() > 150_000 {
		v.t.Errorf("the screenshot is %d bytes, want at most 150000", small.Len())
	}
	if err := os.WriteFile(file, small.Bytes(), 0o644); err != nil {
		v.t.Fatal(err)
	}
}
