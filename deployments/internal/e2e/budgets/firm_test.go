//go:build budgets

package budgets

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// startSmallCluster starts one coordinator, and the region eu with one agent.
func startSmallCluster(t *testing.T) *cluster {
	t.Helper()
	c := newCluster(t, harness.Config{Regions: []string{"eu"}})
	c.startAgent(t, "eu-1", redistest.Run(t).URL(), c.Endpoints)
	return c
}

// firm is a domain of a small cluster, as one test uses it.
type firm struct {
	*cluster
	t      *testing.T
	domain string
}

// document writes rules for the domain, and returns the file.
func (f firm) document(descriptors string) string {
	f.t.Helper()
	path := filepath.Join(f.t.TempDir(), f.domain+".yaml")
	must(f.t, os.WriteFile(path, fmt.Appendf(nil, "domain: %s\ndescriptors: [%s]\n", f.domain, descriptors), 0o600))
	return path
}

// sell applies rules without --yes, and waits until they are in force.
func (f firm) sell(descriptors string, flags ...string) (printed string) {
	f.t.Helper()
	stdout, _, err := f.ctl(append([]string{"rules", "apply", f.document(descriptors)}, flags...)...)
	must(f.t, err)
	f.awaitRules(f.t)
	return string(stdout)
}

// run runs a command for the domain, which must succeed and print some texts.
func (f firm) run(line string, want ...string) {
	f.t.Helper()
	command, rest, dashes := strings.Cut(line, " -- ")
	args := append(strings.Fields(command), "--domain", f.domain)
	if dashes {
		args = append(args, "--", rest)
	}
	stdout, stderr, err := f.ctl(args...)
	must(f.t, err)
	f.says(line, string(stdout)+string(stderr), want...)
}

// refuses runs a command once, which must fail and print some texts.
func (f firm) refuses(args []string, want ...string) {
	f.t.Helper()
	args = append([]string{"--endpoints", f.Endpoints, "--timeout", "30s"}, args...)
	stdout, stderr, err := harness.Output(exec.Command(harness.Binary(f.t, "quoratectl"), args...))
	if err == nil {
		f.t.Fatalf("%v has succeeded: %s", args, stdout)
	}
	f.says(fmt.Sprint(args), string(stdout)+string(stderr), want...)
}

func (f firm) says(what, have string, want ...string) {
	f.t.Helper()
	for _, text := range want {
		if !strings.Contains(have, text) {
			f.t.Errorf("%s does not say %q:\n%s", what, text, have)
		}
	}
}

// post calls the billing API, and returns the status and the body without spaces.
func (f firm) post(route, body string) (status int, answer string) {
	f.t.Helper()
	resp, err := client.Post("http://"+f.Coordinators[0].APIAddr+route, "application/json", strings.NewReader(body))
	must(f.t, err)
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	must(f.t, err)
	var compact bytes.Buffer
	must(f.t, json.Compact(&compact, text))
	return resp.StatusCode, compact.String()
}

// serves waits until a plain check is admitted.
func (f firm) serves(entries string, hits int) {
	f.t.Helper()
	f.admits(entries, hits, false)
}

// reserves waits until an estimate is admitted, and returns its reservation.
func (f firm) reserves(entries string, hits int) (reservation string) {
	f.t.Helper()
	return f.admits(entries, hits, true)
}

func (f firm) admits(entries string, hits int, reserve bool) (reservation string) {
	f.t.Helper()
	descriptor := map[string]string{}
	for e := range strings.SplitSeq(entries, "&") {
		key, value, _ := strings.Cut(e, "=")
		descriptor[key] = value
	}
	body, _ := json.Marshal(map[string]any{"domain": f.domain, "descriptors": []any{descriptor}, "hits": hits,
		"reserve": reserve})
	must(f.t, harness.Retry(func() error {
		ans, err := f.agents[0].send(http.MethodPost, "/v1/check", bytes.NewReader(body))
		if err == nil && !ans.admitted {
			return fmt.Errorf("%d of %s are denied with %s", hits, entries, ans.Reason)
		}
		reservation = ans.Reservation
		return err
	}))
	return reservation
}

// denies checks that a request is denied.
func (f firm) denies(entries string, hits int) {
	f.t.Helper()
	ans, err := f.agents[0].check("domain="+f.domain+"&"+entries, hits)
	must(f.t, err)
	if ans.admitted {
		f.t.Fatalf("%d of %s are admitted", hits, entries)
	}
}

func (f firm) settles(reservation string, actual int) {
	f.t.Helper()
	_, err := f.agents[0].call(http.MethodPost, fmt.Sprintf("/v1/settle?actual=%d&reservation=%s", actual, reservation))
	must(f.t, err)
}

// invoiceRow is a row of the export.
type invoiceRow struct {
	Keys                    map[string]string
	Start                   time.Time `json:"period_start"`
	End                     time.Time `json:"period_end"`
	Limit, Charged, Balance float64
	FromBalance             float64 `json:"from_balance"`
	Included, Overage       float64
	Closed, Shortened       bool
	Corrections             []struct {
		Start     time.Time `json:"period_start"`
		Refunded  float64
		ToBalance float64 `json:"to_balance"`
	}
}

// export returns all periods of the customer with a value.
func (f firm) export(value string) (rows []invoiceRow) {
	f.t.Helper()
	var report struct{ Budgets []invoiceRow }
	must(f.t, f.read(&report, "usage", "--domain", f.domain, "--period", "all"))
	for _, r := range report.Budgets {
		for _, have := range r.Keys {
			if have == value {
				rows = append(rows, r)
			}
		}
	}
	return rows
}

// charged checks the sums of a customer's periods, and returns these.
func (f firm) charged(value string, want ...float64) []invoiceRow {
	f.t.Helper()
	rows := f.export(value)
	var have []float64
	for _, r := range rows {
		have = append(have, r.Charged)
	}
	if !reflect.DeepEqual(have, want) {
		f.t.Fatalf("%s is charged %v, want %v: %+v", value, have, want, rows)
	}
	return rows
}

// told waits until the domain has these events, and returns their ids. An event is its type, or its threshold.
func (f firm) told(want ...string) (ids []string) {
	f.t.Helper()
	must(f.t, harness.Retry(func() error {
		var list struct {
			Events []struct {
				ID, Type  string
				Threshold int
			}
		}
		err := f.read(&list, "events", "--domain", f.domain)
		var have []string
		ids = nil
		for _, e := range list.Events {
			ids = append(ids, e.ID)
			have = append(have, strings.Replace(e.Type, "threshold.reached", fmt.Sprint(e.Threshold, "%"), 1))
		}
		if err == nil && !reflect.DeepEqual(have, want) {
			return fmt.Errorf("have the events %v, want %v", have, want)
		}
		return err
	}))
	return ids
}
