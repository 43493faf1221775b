//go:build clients

package manual

import (
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// threeDays is the use that the page tells of. A renewal ends the period. Beside acme there is a customer whose name
// needs quotes in CSV, and a spreadsheet would take it for a formula. Two more have names that would break the load.
const threeDays = `use() {
  curl -sf -o /dev/null localhost:8080/v1/check -H 'Authorization: Bearer test' -H 'Content-Type: application/json' \
    -d '{"domain": "api", "hits": '$2', "reserve": '${4:-false}',
      "descriptors": [{"plan": "pro", "org": "'"$1"'"},
      {"org": "'"$1"'", "key_name": "production"}, {"org": "'"$1"'", "model": "'$3'"}]}'
}
bash load-usage.sh 2026-03-15
quoratectl customers set --domain api plan=pro org=acme --limit 4300
quoratectl customers top-up --domain api org=acme 400 --id order-1
use acme 3000 small
use '=a, \"b\"' 77 small
use 'nul\u0000' 78 small
use 'end\n\\.\nof data' 79 small
bash load-usage.sh 2026-03-16
use acme 2000 large
use acme 500 large true
quoratectl customers renew --domain api org=acme --id april
use acme 500 small
bash load-usage.sh 2026-03-17
bash load-usage.sh 2026-03-17
use acme 400 large
if bash load-usage.sh no-date; then exit 1; fi
if QUORATE_TLS_CERT=missing.crt bash load-usage.sh 2026-03-17; then exit 1; fi
bash load-usage.sh 2026-03-18
bash load-usage.sh
`

// otherQueries check what the page says in words.
const otherQueries = `` +
	`$ psql -Atc "SELECT model, sum(used) FROM usage_history WHERE account ~ 'acme.model' GROUP BY 1 ORDER BY 1"
large|2400
small|3500
$ psql -Atc "SELECT sum(used) FROM usage_history WHERE account ~ 'acme.*tokens' GROUP BY period_start ORDER BY 1"
900
5000
$ psql -Atc "SELECT DISTINCT day, org, used FROM usage_history WHERE org <> 'acme' ORDER BY used"
2026-03-16|=a, "b"|77
2026-03-16|nul%00|78
2026-03-16|end%0A\.%0Aof data|79
`

// The page's files load the exports of the company of "Sell plans" into a real PostgreSQL.
func TestUseByDayDoesWhatItShows(t *testing.T) {
	t.Parallel()
	selling, dir := billingPages(t, readPage(t, plansPage).sections(t, "Sell plans"))
	rules, _, _ := strings.Cut(selling.text, "\n### 2. ")
	p := readPage(t, "usage-history/README.md")
	saveFiles(t, dir, p)
	harness.Must(t, os.CopyFS(dir, os.DirFS("usage-history")))
	fence := func(language, text string) string { return "\n```" + language + "\n" + text + "```\n" }
	p = p.edited(t, "\n## The query", fence("sh", threeDays)+"\n## The query")
	variables := fmt.Sprintf("export PATH=$PWD/bin:$PATH PGHOST='%s' PGUSER=test PGDATABASE=postgres\n", postgres(t))
	p.text = rules + fence("sh", variables) + p.text + fence("console", otherQueries)
	play(t, dir, p, 900)
}

// postgres runs an empty PostgreSQL until the test ends. It opens no port, and returns the folder of its socket.
func postgres(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "postgres") // another user cannot enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	process := &syscall.SysProcAttr{Credential: unprivileged(t, dir)}
	command := func(name string, arguments ...string) *exec.Cmd {
		cmd := exec.Command(name, arguments...)
		cmd.Dir = dir
		cmd.SysProcAttr = process
		return cmd
	}
	data := filepath.Join(dir, "data")
	create := command("initdb", "-D", data, "-U", "test", "--auth=trust", "--no-sync", "--no-locale", "-E", "UTF8")
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("initdb, which `make test-selling` installs: %v\n%s", err, out)
	}
	server := command("postgres", "-D", data, "-k", dir, "-c", "listen_addresses=", "-c", "fsync=off")
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Signal(os.Interrupt) // it then ends its own processes
		_ = server.Wait()
	})
	harness.Await(t, "PostgreSQL is ready", func() error { return exec.Command("pg_isready", "-h", dir).Run() })
	return dir
}

// unprivileged gives a folder to the user nobody if this is root, as whom PostgreSQL does not run. Otherwise it is nil.
func unprivileged(t *testing.T, dir string) *syscall.Credential {
	t.Helper()
	if os.Getuid() != 0 {
		return nil
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		t.Fatal(err)
	}
	uid, _ := strconv.Atoi(nobody.Uid) // both are numbers on Unix
	gid, _ := strconv.Atoi(nobody.Gid)
	if err := os.Chown(dir, uid, gid); err != nil {
		t.Fatal(err)
	}
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}
