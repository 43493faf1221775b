//go:build clients

package manual

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// twoMoreInvoices follows the page on invoices. Globex uses more in a second month than the import had left of the
// first, and Initech gets their first invoice. Pro's rate limit must deny, although its budget serves overage, and a
// client must not choose their own plan.
const twoMoreInvoices = "```sh" + `
month=second
for i in $(seq 7); do chat sk-globex model=large; done
for org in globex initech; do bin/quoratectl customers renew --domain api org=$org --id invoice-205; done
bin/quoratectl usage --domain api --period all -o csv > usage.csv
for id in $(bin/quoratectl events --domain api | grep -o 'evt_[0-9a-f]*'); do
  until test -e $id.webhook; do sleep 0.1; done
done
bin/quoratectl customers set --domain api plan=pro org=globex key_name=production --rate 1/minute
until curl -s -H 'X-API-Key: sk-globex' localhost:8000/docs | grep -q 'Too many requests for this'; do sleep 0.1; done
test "$(curl -s -H 'X-Plan: pro' -H 'X-Org: acme' -X POST -o /dev/null -w '%{http_code}' localhost:8000/chat)" = 401
` + "```\n"

// The billing guide runs on one cluster, behind a real nginx. Its invoice lines must match the tokens that the
// customers have received. Python's packages are those of `make test-selling`, and are not installed again.
func TestSellingPlansDoesWhatItShows(t *testing.T) {
	t.Parallel()
	tools := os.Getenv("CLIENT_TOOLS")
	if tools == "" {
		t.Fatal("run this by `make test-selling`, which installs the tools")
	}
	client, err := filepath.Abs("clients/python")
	harness.Must(t, err)
	customers := readPage(t, "../docs/customers.md")
	p, dir := billingPages(t,
		readPage(t, plansPage).sections(t, "Sell plans"),
		customers.sections(t, "Import customers", "Upgrade a plan", "Prepaid credit (top-ups)", "Call the billing API",
			"Show customers their usage", "Custom limits", "Downgrade or cancel"),
		readPage(t, "../docs/invoices.md"),
		customers.sections(t, "Erase a customer"))
	saveFiles(t, dir, p)
	checkPython(t, filepath.Join(tools, "python"), client, filepath.Join(dir, "app.py"))

	const install = "python3 -m venv venv && venv/bin/pip install fastapi uvicorn ./deployments/clients/python"
	p = p.edited(t, install, `ln -s "$CLIENT_TOOLS/python" venv
export PYTHONPATH='`+client+`' '`+harness.PythonCache+`' PATH=$PATH:/usr/sbin
sed -i.page 's|http://localhost:[0-9]*|http://localhost:8080|; s|domain="api",|& timeout=60,|' app.py
`+nginxOfTheTest)
	p = p.edited(t, `chat?$2" | wc -w`, `chat?$2" | tee -a "$1.$month.received" | wc -w`)
	p = p.edited(t, "## Erase a customer\n", twoMoreInvoices)
	p = p.edited(t, "--api-port ", `--webhook-url "$(cat webhook.url)" --api-port `)
	saveWebhooks(t, dir)
	play(t, dir, p, 300)
	checkInvoices(t, dir)
	checkWebhooks(t, dir)
}

// nginxOfTheTest gives nginx the test's ports and directory, and time for a busy machine.
const nginxOfTheTest = `month=first
temporary=$(printf '%s_temp_path temporary; ' client_body proxy fastcgi uwsgi scgi)
sed -i.page -e "s|^http {|& $temporary|; s|proxy_read_timeout 1s|proxy_read_timeout 60s|" \
  -e 's|127.0.0.1:[8]000|127.0.0.1:8000|; s|127.0.0.1:[8]080|127.0.0.1:8080|; s|127.0.0.1:[8]200|127.0.0.1:8200|' \
  nginx.conf`

// checkInvoices compares the invoice lines with the test's own count. It spends each customer's tokens in the order
// that the pages promise: what is left of the plan, then the credit, and the rest is overage.
func checkInvoices(t *testing.T, dir string) {
	t.Helper()
	var want []string
	for _, c := range []struct {
		org, month              string
		plan, imported, balance int
	}{
		{"globex", "first", 100_000, 70_000, 3000},
		{"globex", "second", 100_000, 0, 0},
		{"hooli", "first", 250_000, 0, 0},
		{"initech", "first", 10_000, 7000, 0},
		{"umbrella", "first", 10_000, 0, 0},
	} {
		received := ""
		if c.org != "hooli" && c.org != "umbrella" { // who have made no call
			received = harness.Read(t, filepath.Join(dir, fmt.Sprintf("sk-%s.%s.received", c.org, c.month)))
		}
		overage := 0
		for range strings.FieldsSeq(received) {
			switch {
			case c.imported < c.plan:
				c.plan--
			case c.balance > 0:
				c.balance--
			default:
				overage++
			}
		}
		want = append(want, fmt.Sprint(c.org, " ", overage))
	}
	var have []string
	for _, row := range closedRows(t, harness.Read(t, filepath.Join(dir, "usage.csv"))) {
		if row["budget"] == "tokens" { // the meters have closed with it
			have = append(have, row["org"]+" "+row["overage"])
		}
	}
	if !slices.Equal(have, want) {
		t.Errorf("the invoices have the overage %q, want %q", have, want)
	}
}

// fileName finds the first line of a block that the reader saves under this name.
var fileName = regexp.MustCompile(`^(?:#|--) ([\w-]+\.(?:py|sh|sql|conf))\n`)

// saveFiles writes the programs of a page into a directory.
func saveFiles(t *testing.T, dir string, p page) {
	t.Helper()
	for _, b := range p.blocks() {
		if name := fileName.FindStringSubmatch(b.Text); name != nil {
			harness.Write(t, dir, name[1], b.Text)
		}
	}
}

// checkPython lints a program of a page, and checks its types against the client.
func checkPython(t *testing.T, venv, client, file string) {
	t.Helper()
	config := filepath.Join(client, "pyproject.toml")
	for _, command := range [][]string{
		{"ruff", "check", "--no-cache", "--config", config, "--config", `lint.isort.known-third-party = ["quorate"]`},
		{"ruff", "format", "--no-cache", "--config", config, "--diff"},
		{"mypy", "--strict", "--cache-dir", filepath.Join(venv, "mypy-selling")},
	} {
		arguments := append(append([]string{"-m"}, command...), file)
		cmd := exec.CommandContext(t.Context(), filepath.Join(venv, "bin/python"), arguments...)
		cmd.Dir = client
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", command[0], err, out)
		}
	}
}
