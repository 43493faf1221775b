//go:build budgets

package budgets

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// TestInvoicesCanBeSigned plays what billing systems and operators do, each in a domain of its own.
func TestInvoicesCanBeSigned(t *testing.T) {
	t.Parallel()
	c := startSmallCluster(t)
	for i, story := range []struct {
		name string
		play func(firm)
	}{
		{"calls with millions of rows are refused in little memory", oversizedCalls},
		{"a call belongs to the day of its settlement", settlementAfterTheEnd},
		{"a hold outlasts a renewal", settlementAfterARenewal},
		{"a new anchor moves only the end", newAnchor},
		{"usual edits keep the account", usualEdits},
		{"other edits are refused, or strand records in the open", strandingEdits},
		{"a refusal is an event, once for each top-up", refusals},
		{"shadow mode bills overage", overage},
		{"balances take back, keep their ids and have decimals", balances},
		{"changes may be sent again, and say what they have done", repeatedChanges},
		{"a restore marks periods, and repeats no id", restoredPeriods},
	} {
		t.Run(story.name, func(t *testing.T) { story.play(firm{c, t, fmt.Sprint("firm", i)}) })
	}
}

// yearly returns a descriptor with a budget of 1000 in fixed windows. more is added to its block quota.
func yearly(more string) string { return "{key: customer, rate_limit: {" + yearlyLimit(more) + "}}" }

func yearlyLimit(more string) string {
	return "unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, time_zone: " + zone + more + "}"
}

func settlementAfterTheEnd(f firm) {
	daily := func(starts time.Time) string {
		return "{key: customer, rate_limit: {unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window, " +
			starts.UTC().Format(`starts: "15:04:05"}}}`)
	}
	f.sell(daily(time.Now().Add(time.Hour)))
	f.run("customers top-up customer=bob 500 --id order-1")
	f.serves("customer=bob", 1000)
	f.serves("customer=ann", 150)
	ann, bob := f.reserves("customer=ann", 800), f.reserves("customer=bob", 400)
	f.charged("bob", 1000)
	// The edit must be in force before the new end comes, also on a busy machine.
	must(f.t, harness.Retry(func() error {
		end := time.Now().Add(3 * time.Second)
		f.sell(daily(end))
		time.Sleep(time.Until(end))
		if rows := f.export("ann"); len(rows) < 2 {
			return fmt.Errorf("the day has not ended: %+v", rows)
		}
		return nil
	}))
	f.serves("customer=ann", 200)
	f.denies("customer=ann", 1)
	f.settles(ann, 100)
	f.settles(bob, 0)
	f.serves("customer=ann", 700)
	f.denies("customer=ann", 1)
	if rows := f.charged("ann", 150, 1000); rows[1].Included != 1000 {
		f.t.Errorf("ann has %+v", rows)
	}
	if rows := f.charged("bob", 1000, 0); rows[1].Balance != 500 {
		f.t.Errorf("bob has %+v", rows)
	}
}

func settlementAfterARenewal(f firm) {
	f.sell(yearly(""))
	before := f.reserves("customer=ann", 600)
	f.run("customers renew customer=ann --id invoice-1 --limit 2000", "a new period has begun")
	after := f.reserves("customer=ann", 300)
	f.settles(before, 100)
	f.settles(after, 200)
	code, answer := f.post("/v1/customers/renew",
		`{"domain": "`+f.domain+`", "keys": {"customer": "ann"}, "id": "invoice-1", "limit": 2000}`)
	f.says(fmt.Sprint("a repeated renewal, with ", code), answer, `"changed":false`)
	rows := f.charged("ann", 0, 300)
	whole := rows[1].End.Sub(rows[1].Start) > 364*24*time.Hour
	if !whole || !rows[0].End.Equal(rows[1].Start) || rows[0].Limit != 1000 {
		f.t.Errorf("have %+v", rows)
	}
	f.told("period.ended")
}

func newAnchor(f firm) {
	f.sell(yearly(""))
	f.serves("customer=ann", 900)
	was := f.charged("ann", 900)[0]
	anchor := time.Now().Add(30 * time.Hour).Truncate(time.Second)
	f.run("customers set customer=ann --anchor " + anchor.UTC().Format(time.RFC3339))
	if now := f.charged("ann", 900)[0]; !now.Start.Equal(was.Start) || !now.End.Equal(anchor) {
		f.t.Errorf("%+v has become %+v with the anchor %v", was, now, anchor)
	}
	must(f.t, harness.Retry(func() error {
		ans, err := f.agents[0].check("domain="+f.domain+"&customer=ann", 101)
		left := int(time.Until(anchor).Seconds())
		if err == nil && (ans.admitted || ans.reset < left-5 || ans.reset > left+60) {
			return fmt.Errorf("have %+v, and the period ends in %d s", ans, left)
		}
		return err
	}))
	printed := f.sell(strings.Replace(yearly(""), zone, "America/Denver", 1))
	f.says("another time zone", printed, "existing usage still counts")
	if now := f.charged("ann", 900)[0]; !now.Start.Equal(was.Start) {
		f.t.Errorf("%+v has become %+v in another time zone", was, now)
	}
}

// sellsToAnn gives her a plan of 5000 and a balance of 700, of which she uses 3000.
func sellsToAnn(f firm) {
	f.sell(yearly(""))
	f.run("customers set customer=ann --limit 5000")
	f.run("customers top-up customer=ann 700 --id order-1")
	f.serves("customer=ann", 3000)
}

func withRate(name, more string) string {
	return "{key: customer, rate_limits: [{name: " + name + ", " + yearlyLimit(more) + "}, " +
		"{name: fast, unit: second, requests_per_unit: 100000}]}"
}

func usualEdits(f firm) {
	sellsToAnn(f)
	for i, edit := range []string{
		withRate("plan", ""), withRate("annual", ""), withRate("annual", ", counter: calls"), yearly(", counter: hits"),
	} {
		f.says(edit, f.sell(edit, "--yes="+strconv.FormatBool(i == 3)), "usage, records and balances are kept")
		f.serves("customer=ann", 10)
		f.charged("ann", float64(3010+10*i))
	}
	f.run("customers top-up customer=ann 700 --id order-1", "was already applied")
	f.serves("customer=ann", 2660)
	f.denies("customer=ann", 1)
}

func strandingEdits(f firm) {
	sellsToAnn(f)
	two := "{key: customer, rate_limits: [{name: a, " + yearlyLimit("%s") + "}, {name: b, " + yearlyLimit("") + "}]}"
	f.refuses([]string{"rules", "apply", "--yes", f.document(fmt.Sprintf(two, ""))}, "1 account", "700", `was: ""`)
	for _, edit := range []string{
		strings.Replace(yearly(""), "customer", "customer, hash_value: true", 1),
		"{key: customer, rate_limit: {unit: hour, requests_per_unit: 1000}}",
		strings.Replace(yearly(""), "customer", "client", 1), yearly(", on_disconnect: hold"),
	} {
		f.refuses([]string{"rules", "apply", "--yes", f.document(edit)}, "1 account", "700", "--strand-accounts")
	}
	f.sell(fmt.Sprintf(two, ""), "--yes", "--strand-accounts")
	f.refuses([]string{"doctor"}, "no rule applies to 1 record with a total balance of 700")
	f.charged("ann", 3000)
	f.run("usage", "customer=ann")
	f.sell(fmt.Sprintf(two, `, was: ""`))
	f.run("customers get customer=ann --budget a", "5000 per year", "2700")

	other := firm{f.cluster, f.t, f.domain + "-renamed"}
	other.sell(yearly(""), "--prune", "--yes", "--strand-accounts")
	f.charged("ann", 3000)
}

func refusals(f firm) {
	f.sell(yearly(", notify_at: [80%]"))
	f.serves("customer=ann", 900)
	for range 3 {
		f.denies("customer=ann", 300)
	}
	f.told("80%", "customer.refused")
	f.run("customers top-up customer=ann 500 --id order-1")
	f.serves("customer=ann", 600)
	must(f.t, harness.Retry(func() error { // an agent tells of a key only every few seconds
		f.denies("customer=ann", 1)
		stdout, _, err := f.ctl("events", "--domain", f.domain)
		if err == nil && strings.Count(string(stdout), "refused") < 2 {
			return fmt.Errorf("have only\n%s", stdout)
		}
		return err
	}))
	ids := f.told("80%", "customer.refused", "customer.refused")
	f.run("events --after "+ids[1], ids[2])
}

func overage(f firm) {
	f.sell(`{key: customer, shadow_mode: true, rate_limits: [{name: plan, unit: year, requests_per_unit: 20, ` +
		`quota: {algorithm: fixed_window, notify_at: [150%]}}, {name: slow, unit: hour, requests_per_unit: 5}]}, ` +
		`{key: banned, rate_limit: {unit: second, requests_per_unit: 0}}`)
	for range 10 {
		f.serves("customer=ann", 4)
	}
	f.settles(f.reserves("customer=ann", 30), 10)
	denied := `{"domain": "` + f.domain + `", "descriptors": [{"customer": "ann"}, {"banned": "yes"}]}`
	if ans, err := f.agents[0].send(http.MethodPost, "/v1/check", strings.NewReader(denied)); err != nil || ans.admitted {
		f.t.Fatalf("have %+v, %v", ans, err)
	}
	if r := f.charged("ann", 50)[0]; r.Included != 20 || r.Overage != 30 {
		f.t.Errorf("have %+v", r)
	}
	f.told("150%")
}

func balances(f firm) {
	f.sell("{key: wallet, rate_limit: {quota: {prepaid: true, hits_per_request: 100}}}, " + yearly(""))
	f.run("customers top-up wallet=w 12.50 --id order-1", "balance 12.5")
	f.serves("wallet=w", 50)
	f.run("customers top-up wallet=w --id chargeback-1 -- -12.50", "balance 0", "0.5 are missing")
	f.denies("wallet=w", 1200)
	f.run("customers top-up wallet=w 3 --id order-2")
	f.run("customers rm wallet=w --force")
	f.charged("w", 0.5)
	f.run("customers top-up wallet=w 3 --id order-2", "was already applied")
	f.run("customers get wallet=w", "balance     0")
	f.refuses([]string{"customers", "top-up", "--domain", f.domain, "customer=ann", "0.5", "--id", "1"},
		"hits_per_request")
}

func repeatedChanges(f firm) {
	plan := "{key: plan, value: %s, descriptors: [{key: org, rate_limits: [{name: fast, unit: minute, requests_per_unit: 600}, " +
		"{name: year, unit: year, requests_per_unit: %d, quota: {algorithm: fixed_window, counter: calls}}]}]}"
	f.sell(fmt.Sprintf(plan+", "+plan, "free", 1000, "pro", 100000))
	f.run("customers set plan=pro org=acme --anchor 2026-01-10 --if-version 0", "the record is set")
	f.run("customers set plan=pro org=acme --anchor 2026-01-10 --if-version 0", "is already up to date")
	if r := f.charged("acme", 0)[0]; r.Limit != 100000 {
		f.t.Errorf("before their first request, the export has %+v", r)
	}
	f.run("limits reset plan=pro org=acme", "reset: fast, 600 per minute")
	f.run("limits reset plan=pro org=acme --limit year", "reset: year, 100000 per year")
}

func restoredPeriods(f firm) {
	f.sell(yearly(""))
	f.run("customers set customer=ann --limit 900")
	f.serves("customer=ann", 45)
	backup := filepath.Join(f.t.TempDir(), "backup.json")
	f.do(f.t, "cluster", "backup", backup)
	f.serves("customer=ann", 520)
	f.run("customers renew customer=ann --id invoice-1")
	before := f.told("period.ended")
	f.Coordinators[0].Stop(f.t)
	must(f.t, os.RemoveAll(filepath.Join(f.Dir, "data")))
	f.Coordinators[0].Start(f.t, "--restore", backup)
	f.awaitRules(f.t)
	f.serves("customer=bob", 1)
	f.run("customers renew customer=ann --id invoice-1")
	if after := f.told("period.ended"); after[0] != before[0] {
		f.t.Errorf("the period has ended as %s and as %s", before, after)
	}
	if rows := f.charged("ann", 45, 0); !rows[0].Shortened || rows[1].Shortened {
		f.t.Errorf("have %+v", rows)
	}
}

// memoryCap is the most that the coordinator may ever have used after the oversized calls.
// It needs about 50 MB at rest.
const memoryCap = 200 << 20

func oversizedCalls(f firm) {
	f.sell(yearly(""))
	var keys strings.Builder
	for i := range 600_000 {
		fmt.Fprintf(&keys, `"%x":"",`, i)
	}
	for route, body := range map[string]string{
		"/v1/customers/import": `{"rows": [` + strings.Repeat("{},", 2_700_000) + `{}]}`,
		"/v1/customers/set":    `{"keys": {` + keys.String() + `"":""}}`,
		"/v1/blocks/add":       `{"keys": [` + strings.Repeat("{},", 2_700_000) + `{}]}`,
	} {
		code, answer := f.post(route, body)
		if code != http.StatusBadRequest {
			f.t.Errorf("%s has the status %d", route, code)
		}
		f.says(route, answer, "too many rows")
	}
	conn, err := grpc.NewClient(f.Endpoints, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(f.t, err)
	defer conn.Close()
	rows := &quoratev1.ImportCustomersRequest{Domain: f.domain}
	rows.ProtoReflect().SetUnknown([]byte(strings.Repeat("\x12\x00", 2_700_000))) // empty rows, as they are on the wire
	var calls sync.WaitGroup
	for range 3 {
		calls.Go(func() {
			_, err := quoratev1.NewCustomersClient(conn).ImportCustomers(f.t.Context(), rows)
			if status.Code(err) != codes.InvalidArgument {
				f.t.Errorf("by gRPC: have %v", err)
			}
		})
	}
	calls.Wait()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", f.Coordinators[0].PID()))
	if err != nil {
		f.t.Skip("this system does not tell the peak of memory")
	}
	if kB, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(text)[1])); kB<<10 > memoryCap {
		f.t.Errorf("the coordinator has used %d MB", kB>>10)
	}
}
