package operations

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Each program tops a customer up over TLS, with the files of the folder billing. $URL and $BODY say how.
var billingSystems = map[string]string{
	"curl": `curl -sSf --noproxy '*' --cacert ca.crt --cert billing-system.crt --key billing-system.key "$URL" \
  -H 'Content-Type: application/json' -d "$BODY"`,
	"python3": `python3 -c '
import os, ssl, urllib.request as r
tls = ssl.create_default_context(cafile="ca.crt")
tls.verify_flags |= ssl.VERIFY_X509_STRICT
tls.load_cert_chain("billing-system.crt", "billing-system.key")
call = r.Request(os.environ["URL"], os.environ["BODY"].encode(), {"Content-Type": "application/json"})
print(r.build_opener(r.ProxyHandler({}), r.HTTPSHandler(context=tls)).open(call).read().decode())'`,
	"node": `node -e '
const read = require("fs").readFileSync
const tls = {ca: read("ca.crt"), cert: read("billing-system.crt"), key: read("billing-system.key")}
const options = {...tls, method: "POST", headers: {"Content-Type": "application/json"}}
require("https").request(process.env.URL, options, (answer) => answer.pipe(process.stdout)).end(process.env.BODY)'`,
}

const soldRules = `domain: shop
descriptors:
- key: customer
  rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: fixed_window, notify_at: [50%]}}
`

// Three coordinators and two regions run from the files of quoratectl init, by the commands that it prints.
func TestInitSetsUpACluster(t *testing.T) {
	harness.SkipUnlessLinux(t, "loopback aliases")
	t.Parallel()
	dir := t.TempDir()
	shell := func(folder, script string, variables ...string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
		cmd.Dir = filepath.Join(dir, folder)
		cmd.Env = append(os.Environ(), append(variables, "PATH="+harness.Binaries(t)+":"+os.Getenv("PATH"))...)
		out, err := cmd.CombinedOutput()
		if err != nil {
			err = fmt.Errorf("%s: %w\n%s", script, err, out)
		}
		return string(out), err
	}
	run := func(folder, script string, variables ...string) string {
		t.Helper()
		out, err := shell(folder, script, variables...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	host := func(n int) string { // with all ports free
		return fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff, 200+n)
	}
	hookURL, signed := receiveWebhooks(t, filepath.Join(dir, "cluster/billing/webhook.secret"))

	var result struct {
		Folders []struct{ Commands []string }
	}
	printed := run("", fmt.Sprintf("quoratectl init -o json --coordinators %s,%s,%s --agents us=%[1]s,eu=%[4]s "+
		"--redis us=%s --redis eu=%s --webhook-url %s",
		host(1), host(2), host(3), host(4), redistest.Run(t).URL(), redistest.Run(t).URL(), hookURL))
	if err := json.Unmarshal([]byte(printed), &result); err != nil {
		t.Fatal(err)
	}
	for _, f := range result.Folders {
		for _, command := range f.Commands {
			if start, ok := strings.CutSuffix(command, " &"); ok {
				words := strings.Fields(start)
				harness.Background(t, os.Environ(), words[0], words[1:]...)
				continue
			}
			harness.Await(t, command+" succeeds", func() error { // doctor, and then curl
				_, err := shell("", command)
				return err
			})
		}
	}
	doctor := run("", "cluster/operator/ctl doctor --timeout 1m")
	for _, want := range []string{"3 voters", "2 regions", "2 agents"} {
		if !strings.Contains(doctor, want) {
			t.Errorf("want %q in\n%s", want, doctor)
		}
	}

	run("", `echo "$RULES" | cluster/operator/ctl rules apply -f - --timeout 1m`, "RULES="+soldRules)
	node := 0
	for program, script := range billingSystems {
		node++
		t.Run(program, func(t *testing.T) {
			if _, err := exec.LookPath(program); err != nil {
				t.Skip(err)
			}
			body := fmt.Sprintf(`{"domain": "shop", "keys": {"customer": %q}, "amount": 7, "id": "1"}`, program)
			url := "https://" + host(node) + ":7690/v1/customers/top-up"
			out, err := shell("cluster/billing", script, "URL="+url, "BODY="+body)
			var answer struct{ Customer struct{ Balance float64 } }
			if err != nil || json.Unmarshal([]byte(out), &answer) != nil || answer.Customer.Balance != 7 {
				t.Errorf("have %s, %v", out, err)
			}
		})
	}

	// A cost needs the client token, and this one makes an event.
	harness.Await(t, "a request costs 60", func() error {
		_, err := shell("cluster/clients",
			`curl -sSf --noproxy '*' -H "Authorization: Bearer $(cat client-token)" "$URL"`,
			"URL=http://"+host(4)+":8080/v1/check?domain=shop&customer=ann&hits=60")
		return err
	})
	harness.Await(t, "a signed webhook arrives", func() error {
		select {
		case err := <-signed:
			return err
		default:
			return fmt.Errorf("%s has got nothing", hookURL)
		}
	})
}

// receiveWebhooks starts a receiver, which reports for each call whether it is signed with the secret in a file.
func receiveWebhooks(t *testing.T, secretFile string) (url string, signed <-chan error) {
	results := make(chan error, 100)
	verify := func(r *http.Request) error {
		secret, err := os.ReadFile(secretFile)
		if err != nil {
			return err
		}
		hook, err := standardwebhooks.NewWebhook(string(secret))
		if err != nil {
			return err
		}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return err
		}
		return hook.Verify(body, r.Header)
	}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		results <- verify(r)
	}))
	t.Cleanup(server.Close)
	return server.URL, results
}
