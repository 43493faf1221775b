//go:build clients

package clients

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const partnerPage = "../../docs/partner.md"

// blocksOfPartnerPage returns those that are in a language.
func blocksOfPartnerPage(t *testing.T, language string) (blocks []string) {
	t.Helper()
	for _, rest := range strings.Split(harness.Read(t, partnerPage), "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "```")
		blocks = append(blocks, block)
	}
	return blocks
}

func TestPartnerPageQuotesItsPrograms(t *testing.T) {
	for language, file := range map[string]string{"python": "worker.py", "go": "main.go"} {
		for _, block := range blocksOfPartnerPage(t, language) {
			if !strings.Contains(harness.Read(t, "partner/"+file), block) {
				t.Errorf("partner/%s does not have\n%s", file, block)
			}
		}
	}
	if blocksOfPartnerPage(t, "yaml")[0] != harness.Read(t, "partner/rules/partner.yaml") {
		t.Error("the page shows other rules than partner/rules has")
	}
}

// terminal is a shell in which the commands of the page run, with other ports.
type terminal struct {
	t     *testing.T
	in    io.Writer
	out   *bufio.Reader
	ports *strings.Replacer
}

// openTerminal returns a shell in a copy of the sample, with the functions of partner.sh.
// Its agents are far from the coordinator.
func openTerminal(t *testing.T) terminal {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS("partner")))
	harness.Run(t, ".", "go", "build", "-buildvcs=false", "-o", filepath.Join(dir, "bin/worker"), "./partner")
	library, err := filepath.Abs("python")
	must(t, err)
	path := []string{tool(t, "python/bin"), dir + "/bin", filepath.Dir(harness.Binary(t, "quoratectl")), os.Getenv("PATH")}

	shell := exec.Command("bash", "-c", "exec bash -e 2>>shell.log")
	shell.Dir = dir
	shell.Env = []string{"PATH=" + strings.Join(path, ":"), "PYTHONPATH=" + library, harness.PythonCache}
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that its jobs end with it
	in, err := shell.StdinPipe()
	must(t, err)
	out, err := shell.StdoutPipe()
	must(t, err)
	setup := harness.Read(t, harness.Testdata("partner.sh"))
	ports := otherPorts(t, setup)
	must(t, shell.Start())
	t.Cleanup(func() {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL)
		_ = shell.Wait()
		if t.Failed() {
			showLogs(t, dir)
		}
	})
	term := terminal{t, in, bufio.NewReader(out), ports}
	term.run(setup)
	return term
}

// otherPorts replaces the ports of a script by free ones.
func otherPorts(t *testing.T, script string) *strings.Replacer {
	t.Helper()
	var pairs []string
	for _, m := range regexp.MustCompile(`127\.0\.0\.1:(\d+)`).FindAllStringSubmatch(script, -1) {
		_, port, err := net.SplitHostPort(harness.Address(t))
		must(t, err)
		pairs = append(pairs, m[1], port) // the first pair for a port counts
	}
	const flag, coordinator = "--coordinators ", "127.0.0.1:7701"
	link := harness.Link(t, strings.NewReplacer(pairs...).Replace(coordinator), farAway)
	return strings.NewReplacer(append(pairs, flag+coordinator, flag+link.Addr())...)
}

func showLogs(t *testing.T, dir string) {
	t.Helper()
	logs, err := filepath.Glob(dir + "/*.log")
	must(t, err)
	for _, log := range logs {
		text := harness.Read(t, log)
		t.Logf("%s ends with:\n%s", filepath.Base(log), text[max(0, len(text)-2000):])
	}
}

// run returns what some commands have printed.
func (term terminal) run(commands string) string {
	term.t.Helper()
	_, err := io.WriteString(term.in, "trap 'printf \"\\1\\0\"' ERR\n"+term.ports.Replace(commands)+"\nprintf '\\0'\n")
	must(term.t, err)
	printed, err := term.out.ReadString(0)
	if err != nil || strings.HasSuffix(printed, "\x01\x00") {
		term.t.Fatalf("%s: have %q, %v", commands, printed, err)
	}
	return strings.TrimSuffix(printed, "\x00")
}

// partnerUse is what the partner's server has seen.
type partnerUse struct {
	Refused  int `json:"refused"`
	Requests int `json:"requests_percent"`
	Tokens   int `json:"tokens_percent"`
	Pause    int `json:"longest_pause_s"`
}

// awaitUse asks the partner as the page does, until its answer is good. It must not have refused more than so often.
func (term terminal) awaitUse(refusals int, isGood func(partnerUse) bool) {
	t := term.t
	t.Helper()
	command, _, _ := strings.Cut(strings.TrimPrefix(blocksOfPartnerPage(t, "console")[0], "$ "), "\n")
	var use partnerUse
	must(t, harness.Retry(func() error {
		time.Sleep(time.Second)
		must(t, json.Unmarshal([]byte(term.run(command)), &use))
		if use.Refused > refusals {
			t.Fatalf("the partner had to refuse: %+v", use)
		}
		if !isGood(use) {
			return fmt.Errorf("the partner has seen %+v", use)
		}
		return nil
	}))
	t.Logf("the partner has seen %+v", use)
}

func TestPartnerPageDoesWhatItShows(t *testing.T) {
	t.Parallel()
	commands := blocksOfPartnerPage(t, "sh")
	if len(commands) != 2 {
		t.Fatalf("the page has %d blocks of commands", len(commands))
	}
	applyRules, runWorker := commands[0], commands[1]
	term := openTerminal(t)
	term.run("start_coordinator; start_regions")
	term.run(applyRules)
	term.run("await_rules")
	term.run("python_worker() {\n" + runWorker + "}; start_workers")
	term.awaitUse(0, func(use partnerUse) bool { return use.Tokens > 0 })
	time.Sleep(8 * time.Second) // the first burst must not count as use

	term.run("reset_statistics; restart_agent")
	time.Sleep(25 * time.Second)
	// If the machine has stalled, the use needs longer to show.
	term.awaitUse(0, func(use partnerUse) bool { return use.Tokens > 90 })
	must(t, harness.Retry(func() error {
		if ready := term.run("curl -s -o /dev/null -w '%{http_code}' 127.0.0.1:8111/readyz || true"); ready != "200" {
			return fmt.Errorf("the agent that was restarted answers %s", ready)
		}
		return nil
	}))

	// One worker gets the 429, for 8 seconds. A pause counts when the next call has come.
	term.run("reset_statistics; refuse_one_call")
	term.awaitUse(1, func(use partnerUse) bool { return use.Refused == 1 && use.Pause >= 3 })
}
