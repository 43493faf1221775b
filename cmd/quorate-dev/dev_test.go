package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// asProgram is set where this test binary stands for quorate-dev.
const asProgram = "QUORATE_TEST_DEV"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
	}
	os.Exit(m.Run())
}

// program is a running quorate-dev.
type program struct {
	cmd   *exec.Cmd
	temp  string // its directory for temporary files
	ended chan struct{}

	mu   sync.Mutex
	text bytes.Buffer // all that it has said
}

func (p *program) Write(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.text.Write(b)
}

func (p *program) said() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.text.String()
}

// start starts quorate-dev on free ports, in its own directory.
func start(t *testing.T, dir string, args ...string) *program {
	t.Helper()
	p := &program{temp: t.TempDir(), ended: make(chan struct{})}
	p.cmd = exec.Command(os.Args[0], append([]string{"--port", "0", "--coordinator-port", "0"}, args...)...)
	p.cmd.Dir, p.cmd.Stdout, p.cmd.Stderr = dir, p, p
	// A program under the race detector sleeps a second before it exits.
	p.cmd.Env = append(os.Environ(), asProgram+"=1", "TMPDIR="+p.temp, "GORACE=atexit_sleep_ms=0")
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(p.ended)
		_ = p.cmd.Wait() // the test looks at the state
	}()
	t.Cleanup(func() {
		_ = p.cmd.Process.Kill() // it has ended, unless the test has failed
		<-p.ended
		if t.Failed() {
			t.Logf("quorate-dev said:\n%s", p.said())
		}
	})
	return p
}

// says waits until the program has said something that matches.
func (p *program) says(t *testing.T, pattern string) {
	t.Helper()
	re := regexp.MustCompile(pattern)
	for deadline := time.Now().Add(time.Minute); !re.MatchString(p.said()); time.Sleep(10 * time.Millisecond) {
		select {
		case <-p.ended:
			if !re.MatchString(p.said()) {
				t.Fatalf("ended without having said %q", pattern)
			}
			return
		default:
		}
		if time.Now().After(deadline) {
			t.Fatalf("not said within a minute: %q", pattern)
		}
	}
}

// interrupt ends the program as Ctrl-C does, pressed twice, and checks what is left.
func (p *program) interrupt(t *testing.T) {
	t.Helper()
	for range 2 {
		if err := p.cmd.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
	}
	<-p.ended
	if code := p.cmd.ProcessState.ExitCode(); code != cli.OK {
		t.Errorf("exit code: want %d, have %d", cli.OK, code)
	}
	p.leftNothing(t)
}

func (p *program) leftNothing(t *testing.T) {
	t.Helper()
	if left, err := os.ReadDir(p.temp); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

// write replaces a file in one step, so that it is never read while it is empty.
func write(t *testing.T, dir, name, text string) {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := errors.Join(os.WriteFile(path+".tmp", []byte(text), 0o600), os.Rename(path+".tmp", path)); err != nil {
		t.Fatal(err)
	}
}

// oncePerDay lets each API key do one request a day. A busy machine gets time for the
// first lease.
const oncePerDay = `domain: shop
descriptors:
  - key: api_key
    rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: token_bucket, cold_start_wait: 5s}}
`

func status(t *testing.T, url string) int {
	t.Helper()
	resp, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return resp.StatusCode
}

func TestRulesAreFollowedFromTheFirstMistakeToCtrlC(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "shop.yaml", strings.Replace(oncePerDay, "rate_limit", "rate_limt", 1))
	p := start(t, dir, "--ready-file", "ready.json", "shop.yaml")
	p.says(t, "(?s)no rules yet:\n  shop.yaml:4:5: unknown key `rate_limt`; did you mean `rate_limit`\\?\nFix the file and save")
	if _, err := os.Stat(filepath.Join(dir, "ready.json")); err == nil {
		t.Error("the ready file is there before the rules are")
	}

	write(t, dir, "shop.yaml", oncePerDay)
	p.says(t, `(?s)shop/api_key allows 1 per day, across all regions\. Try it:.*Ctrl-C`)
	pasted := regexp.MustCompile(`curl -i '(.+)'`).FindAllStringSubmatch(p.said(), -1)
	if len(pasted) != 2 {
		t.Fatalf("want a request for each region, have %q", pasted)
	}
	if us, eu := status(t, "http://"+pasted[0][1]), status(t, "http://"+pasted[1][1]); us != http.StatusOK || eu != http.StatusTooManyRequests {
		t.Errorf("the first request and one in the other region: want 200 and 429, have %d and %d", us, eu)
	}

	write(t, dir, "shop.yaml", oncePerDay+"    limit: 3\n")
	p.says(t, "(?s)not applied:\n  shop.yaml:5:5: unknown key `limit`.*\nThe previous rules stay in effect")
	if us := status(t, "http://"+pasted[0][1]); us != http.StatusTooManyRequests {
		t.Errorf("after a wrong edit: want 429, have %d", us)
	}
	write(t, dir, "shop.yaml", "domain: shop\n")
	p.says(t, `(?m)^applied: shop added \(a domain without rules\), shop/api_key removed \(1 per day; hash_value api_key\)$`)
	if us := status(t, "http://"+pasted[0][1]); us != http.StatusOK {
		t.Errorf("after the rule is gone: want 200, have %d", us)
	}

	p.interrupt(t)
	if _, err := os.Stat(filepath.Join(dir, "ready.json")); err == nil {
		t.Error("the ready file is still there")
	}
}

// A region that is cut off does not delay an edit.
func TestEditWhileARegionIsCutOff(t *testing.T) {
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	dir := t.TempDir()
	var says, refuses bytes.Buffer
	s := &session{cluster: c, paths: []string{dir}, stdout: &says, stderr: &refuses, log: slog.New(slog.DiscardHandler)}
	write(t, dir, "shop.yaml", oncePerDay)
	if err := s.update(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.Region("eu").Cut(true)
	for _, n := range []string{"2", "0"} {
		write(t, dir, "shop.yaml", strings.Replace(oncePerDay, "unit: 1", "unit: "+n, 1))
		says.Reset()
		if err := s.update(t.Context()); err != nil {
			t.Fatal(err)
		}
		if text := says.String(); !strings.HasPrefix(text, "applied: ") ||
			!strings.Contains(text, "Region eu is partitioned") || refuses.Len() > 0 {
			t.Errorf("%s a day: have %q, %q", n, text, refuses.String())
		}
	}
	if have := status(t, c.Region("us").URL+"/v1/check?domain=shop&api_key=k1"); have != http.StatusTooManyRequests {
		t.Errorf("the other region: want 429, have %d", have)
	}
}

// quoratectl has replaced the rules, so the text of before is a change.
func TestEditAfterQuoratectl(t *testing.T) {
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	dir := t.TempDir()
	var says bytes.Buffer
	s := &session{cluster: c, paths: []string{dir}, stdout: &says, stderr: &says, log: slog.New(slog.DiscardHandler)}
	write(t, dir, "shop.yaml", oncePerDay)
	if err := s.update(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := c.SetRules(t.Context(), strings.Replace(oncePerDay, "unit: 1", "unit: 7", 1)); err != nil {
		t.Fatal(err)
	}
	says.Reset()
	write(t, dir, "shop.yaml", oncePerDay+"# again\n")
	if err := s.update(t.Context()); err != nil {
		t.Fatal(err)
	}
	if want := "7 per day → 1 per day"; !strings.Contains(says.String(), want) {
		t.Errorf("have %q, want %q", says.String(), want)
	}
}

func TestReadyFileAndQuoratectl(t *testing.T) {
	t.Setenv("QUORATE_ENDPOINTS", "") // as on a laptop without settings
	bin := buildQuoratectl(t)
	dir := t.TempDir()
	write(t, dir, "shop.yaml", oncePerDay)
	p := start(t, dir, "--regions", "eu", "--ready-file", "ready.json", "shop.yaml")
	p.says(t, "Ctrl-C")
	var r ready
	text, err := os.ReadFile(filepath.Join(dir, "ready.json"))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	if len(r.Regions) != 1 {
		t.Errorf("want the region eu, have %v", r.Regions)
	}
	if have := status(t, r.Regions["eu"].HTTP+"/v1/check?domain=shop&api_key=k2"); have != http.StatusOK {
		t.Errorf("the address of the ready file: want 200, have %d", have)
	}
	ctl := "quoratectl --endpoints " + r.Coordinator
	for _, c := range []struct{ command, want string }{
		{regexp.MustCompile("quoratectl explain .+").FindString(p.said()), "shop/api_key"},
		{ctl + " cluster status", "healthy: leader n1"},
		{ctl + " regions ls", "eu"},
	} {
		cmd := exec.Command("sh", "-c", c.command)
		cmd.Env = append(os.Environ(), "PATH="+bin)
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), c.want) {
			t.Errorf("%s: want %q, have %v\n%s", c.command, c.want, err, out)
		}
	}
	// Without --coordinator-port it is where quoratectl looks without --endpoints.
	out, err := exec.Command(filepath.Join(bin, "quoratectl"), "config", "show").Output()
	if want := "localhost:" + command().Flag("coordinator-port").DefValue; err != nil || !strings.Contains(string(out), want) {
		t.Errorf("quoratectl does not look at %s: %v\n%s", want, err, out)
	}

	port := r.Coordinator[strings.LastIndex(r.Coordinator, ":")+1:]
	second := start(t, dir, "--coordinator-port", port, "--ready-file", "ready.json", "shop.yaml")
	second.says(t, "(?s)coordinator: listen tcp .*:"+port+": .*address already in use\n.*--coordinator-port")
	<-second.ended
	if code := second.cmd.ProcessState.ExitCode(); code != cli.Unavailable {
		t.Errorf("a port that is taken: want exit code %d, have %d", cli.Unavailable, code)
	}
	second.leftNothing(t)
	if still, err := os.ReadFile(filepath.Join(dir, "ready.json")); err != nil || !bytes.Equal(still, text) {
		t.Errorf("the ready file of the first one: have %s, %v", still, err)
	}
	end := syscall.SIGHUP // the terminal is closed
	if signal.Ignored(end) {
		end = syscall.SIGTERM // the tests run under nohup
	}
	if err := p.cmd.Process.Signal(end); err != nil {
		t.Fatal(err)
	}
	<-p.ended
	p.leftNothing(t)
}
