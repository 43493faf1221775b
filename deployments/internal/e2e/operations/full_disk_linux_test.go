package operations

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// limitFiles keeps the files of a running process from growing beyond a size. Unlike a small disk, it needs no root.
func limitFiles(t *testing.T, p *harness.Process, bytes uint64) {
	t.Helper()
	harness.Must(t, unix.Prlimit(p.PID(), unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil))
}

// The leader fails to store a large entry, which no other node has. So after its restart, all that it lacks would fit.
func TestACoordinatorIsUnhealthyUntilItsLogCanGrow(t *testing.T) {
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 100}}]}`
	c := harness.StartCoordinators(t, harness.Config{Nodes: 3, Regions: []string{"us"}, Rules: []string{rules}})
	c.Ctl(t, "cluster", "status", "--wait", "1m")
	harness.Await(t, "n1 leads", func() error {
		_, _, err := harness.Output(c.Command("cluster", "step-down", "--to", "n1"))
		return err
	})
	sick := c.Coordinators[0]
	log, err := os.Stat(filepath.Join(c.Dir, "data/n1/raft.db"))
	harness.Must(t, err)
	limitFiles(t, sick.Process, uint64(log.Size()))

	var keys strings.Builder
	for range 6000 {
		fmt.Fprintf(&keys, "user=%s\n", rand.Text())
	}
	harness.Write(t, c.Dir, "keys", keys.String())
	block := c.Command("block", "--domain", "shop", "--file", filepath.Join(c.Dir, "keys"))
	harness.Must(t, block.Start())
	harness.Await(t, "n1 stops", func() error {
		if text := sick.Log(t); !strings.Contains(text, "data directory cannot be written") {
			return errors.New(text)
		}
		return nil
	})
	_ = block.Process.Kill() // it may have ended
	_ = block.Wait()
	sick.Kill(t)

	limited := fmt.Sprintf(`ulimit -S -f %d && exec "$@"`, log.Size()/512)
	command := append([]string{"/bin/sh", "-c", limited, "sh", harness.Binary(t, "quorate-coordinator")}, sick.Args...)
	restarted := harness.Launch(t, "", nil, command...)
	harness.Await(t, "n1 says why it waits", func() error {
		if text := restarted.Log(t); !strings.Contains(text, "cannot grow by 4 MiB: file too large") {
			return errors.New(text)
		}
		return nil
	})
	harness.Await(t, "the others lead", func() error {
		status, _, _ := harness.Output(c.Command("cluster", "status"))
		if !strings.Contains(string(status), "3 voters, 0 more may fail") {
			return errors.New(string(status))
		}
		return nil
	})
	if status, _, err := harness.Output(c.Command("cluster", "status", "--wait", "2s")); err == nil {
		t.Errorf("the cluster is healthy:\n%s", status)
	}
	report, _, err := harness.Output(c.Command("doctor"))
	want := "WRONG n1 is waiting for disk space, because its log in " + filepath.Join(c.Dir, "data/n1") +
		" cannot grow by 4 MiB: file too large. Free some space"
	if err == nil || !strings.Contains(strings.Join(strings.Fields(string(report)), " "), want) {
		t.Errorf("doctor ends with %v, want %q in:\n%s", err, want, report)
	}

	limitFiles(t, restarted, unix.RLIM_INFINITY)
	c.Ctl(t, "cluster", "status", "--wait", "1m")
}
