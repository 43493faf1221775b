//go:build clients

package clients

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// testLostConnections has the rows for Python and Node of the table in coordinator/keepalive. They run at once,
// because they only wait.
func testLostConnections(t *testing.T, python, node *project, agent string) {
	var rows sync.WaitGroup
	row := func(name string, p *project, command ...string) {
		rows.Go(func() { t.Run(name, func(t *testing.T) { loseConnections(t, p, agent, command) }) })
	}
	row("python-sync", python, "venv/bin/python", "connections.py", "sync")
	row("python-async", python, "venv/bin/python", "connections.py", "async")
	row("node", node, "node", "connections.js")
	rows.Wait()
}

func loseConnections(t *testing.T, p *project, agent string, command []string) {
	link := harness.Link(t, strings.TrimPrefix(agent, "http://"), 0)
	cmd := exec.CommandContext(t.Context(), command[0], append(command[1:], "http://"+link.Addr())...)
	cmd.Dir = p.dir
	cmd.Stderr = os.Stderr
	input, err := cmd.StdinPipe()
	must(t, err)
	output, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	lines := bufio.NewScanner(output)
	check := func(when string, idleSeconds int) {
		t.Helper()
		_, err := fmt.Fprintln(input, idleSeconds)
		must(t, err)
		if !lines.Scan() || lines.Text() != "0" {
			t.Errorf("%s: %q checks have failed", when, lines.Text())
		}
	}

	check("at first", 0)
	check("on open connections", 0)
	link.HangUp()
	check("after a close", 0)
	if link.Connections() == 0 {
		t.Error("no connection is kept open")
	}
	must(t, link.DropPackets())
	check("after a drop", 17)
	must(t, input.Close())
	must(t, cmd.Wait())
}
