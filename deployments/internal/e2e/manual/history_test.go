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

// afterARename calls the counter units. The running period has 900 before, and the closed one keeps its name.
const afterARename = `` +
	`$ sed 's/counter: tokens/counter: units/' plans.yaml > renamed.yaml
$ quoratectl rules apply renamed.yaml --yes > /dev/null 2>&1
$ use acme 50 small
$ bash load-usage.sh 2026-03-19
$ psql -Atc "SELECT day, budget, used FROM usage_history WHERE org = 'acme' AND budget <> '' ORDER BY 1, 2"
2026-03-16|tokens|3000
2026-03-17|tokens|2000
2026-03-17|units|500
2026-03-18|units|400
2026-03-19|units|50
$ bash invoices.sh
`

// The page's files load the exports of the company of "Sell plans" into a real PostgreSQL, through PgBouncer.
func TestUseByDayDoesWhatItShows(t *testing.T) {
	t.Parallel()
	selling, dir := billingPages(t, readPage(t, plansPage).sections(t, "Sell plans"))
	rules, _, _ := strings.Cut(selling.text, "\n### 2. ")
	p := readPage(t, "usage-history/README.md")
	saveFiles(t, dir, p)
	harness.Must(t, os.CopyFS(dir, os.DirFS("usage-history")))
	fence := func(language, text string) string { return "\n```" + language + "\n" + text + "```\n" }
	p = p.edited(t, "\n## The query", fence("sh", threeDays)+"\n## The query")
	variables := fmt.Sprintf("export PATH=$PWD/bin:$PATH PGHOST='%s' PGUSER=test PGDATABASE=postgres\n",
		pgbouncer(t, postgres(t)))
	p.text = rules + fence("sh", variables) + p.text + fence("console", otherQueries+afterARename)
	play(t, dir, p, 900)
}

// renames are two exports each, of a customer with the name of the case. A row is the account, the day on which its
// period starts, and what is charged. want has the rows of the table: their account, the night, and what was used.
var renames = []struct{ name, first, second, want string }{
	{name: "one budget", first: "a 1 100", second: "b 1 130", want: "b 1 100, b 2 30"},
	{name: "no usage since", first: "a 1 100", second: "b 1 100", want: "b 1 100"},
	{name: "a refund since", first: "a 1 100", second: "b 1 90", want: "b 1 100, b 2 -10"},
	{
		name: "a closed period keeps its name", first: "a 1 70, a 2 100", second: "a 1 70, b 2 130, b 3 5",
		want: "a 1 70, b 1 100, b 2 5, b 2 30",
	},
	{
		name: "two budgets at once", first: "a 1 100, b 1 2", second: "c 1 3, d 1 130",
		want: "c 1 2, c 2 1, d 1 100, d 2 30",
	},
	{
		name: "a new budget beside it", first: "a 1 100", second: "b 1 30, c 1 130",
		want: "b 2 30, c 1 100, c 2 30",
	},
	{
		name: "a merge leaves the periods of one account", first: "a 1 100, b 1 40", second: "a 1 100, c 1 45",
		want: "a 1 100, c 1 40, c 2 5",
	},
	{name: "only a new budget", first: "a 1 100", second: "a 1 130, b 1 30", want: "a 1 100, a 2 30, b 2 30"},
	{
		name: "a day has expired, and a monthly budget is new", first: "a 1 100", second: "a 5 7, b 1 7",
		want: "a 1 100, a 2 7, b 2 7",
	},
	{name: "an erased customer", first: "a 1 100", want: "a 1 100"},
	{name: "a new customer", second: "b 1 130", want: "b 2 130"},
}

func TestUseByDayFollowsRenames(t *testing.T) {
	t.Parallel()
	in := newInvoicer(t, postgres(t), "company", "('pro', 0)")
	in.query(t, `\i history.sql`)
	load := func(day, rows string) {
		harness.Write(t, in.dir, "export.csv", "org,key_name,model,account,budget,period_start,charged\n"+rows)
		_, _, err := harness.Output(in.command("bash", "load-usage.sh", day))
		harness.Must(t, err)
	}
	var first, second string
	for _, r := range renames {
		first += usageRows(r.name, r.first)
		second += usageRows(r.name, r.second)
	}
	load("2026-04-01", first)
	load("2026-04-02", second)
	load("2026-04-03", second)
	for _, r := range renames {
		have := in.query(t, `SELECT string_agg(concat_ws(' ', budget, extract(day FROM day), used), ', '
			ORDER BY budget, day, used) FROM usage_history WHERE account = org || budget AND org = '`+r.name+`'`)
		if have != r.want+"\n" {
			t.Errorf("%s: have %q, want %q", r.name, have, r.want)
		}
	}
}

// usageRows turns the rows of a case of renames into CSV.
func usageRows(org, rows string) (text string) {
	for row := range strings.SplitSeq(rows, ", ") {
		if cells := strings.Fields(row); len(cells) > 0 {
			text += fmt.Sprintf("%q,,,%q,%s,2026-03-0%sT00:00:00Z,%s\n", org, org+cells[0], cells[0], cells[1], cells[2])
		}
	}
	return text
}

// postgres runs an empty PostgreSQL until the test ends. It opens no port, and returns the folder of its socket.
func postgres(t *testing.T) string {
	t.Helper()
	s := newDatabaseServer(t)
	data := filepath.Join(s.dir, "data")
	create := s.command("initdb", "-D", data, "-U", "test", "--auth=trust", "--no-sync", "--no-locale", "-E", "UTF8")
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("initdb, which `make test-selling` installs: %v\n%s", err, out)
	}
	s.start(t, "postgres", "-D", data, "-k", s.dir, "-c", "listen_addresses=", "-c", "fsync=off")
	return s.dir
}

// pgbouncer runs a pooler in transaction mode before a server, and returns the folder of its socket. All its clients
// share one connection, so each meets what the last has left there.
func pgbouncer(t *testing.T, server string) string {
	t.Helper()
	s := newDatabaseServer(t)
	settings := fmt.Sprintf(`[databases]
* = host=%s user=test
[pgbouncer]
unix_socket_dir = %s
listen_port = 5432
auth_type = any
pool_mode = transaction
default_pool_size = 1
`, server, s.dir)
	harness.Must(t, os.WriteFile(filepath.Join(s.dir, "pgbouncer.ini"), []byte(settings), 0o644))
	s.start(t, "pgbouncer", "pgbouncer.ini")
	return s.dir
}

// databaseServer is the folder and the user of PostgreSQL or PgBouncer.
type databaseServer struct {
	dir  string
	user *syscall.Credential
}

func newDatabaseServer(t *testing.T) databaseServer {
	t.Helper()
	dir, err := os.MkdirTemp("", "postgres") // another user cannot enter t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return databaseServer{dir, unprivileged(t, dir)}
}

func (s databaseServer) command(name string, arguments ...string) *exec.Cmd {
	cmd := exec.Command(name, arguments...)
	cmd.Dir = s.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.user}
	return cmd
}

// start runs a server until the test ends, and waits until it answers.
func (s databaseServer) start(t *testing.T, name string, arguments ...string) {
	t.Helper()
	server := s.command(name, arguments...)
	if err := server.Start(); err != nil {
		t.Fatalf("%s, which `make test-selling` installs: %v", name, err)
	}
	t.Cleanup(func() {
		_ = server.Process.Signal(os.Interrupt) // it then ends its own processes
		_ = server.Wait()
	})
	harness.Await(t, name+" is ready", func() error { return exec.Command("pg_isready", "-h", s.dir).Run() })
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
