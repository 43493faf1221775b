//go:build console

package console_test

import (
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Each secret has the mark. A request has usedSecret, and a rule has the digest of partnerSecret.
const (
	mark          = "s3cr3t"
	usedSecret    = "sk_" + mark + "_used"
	partnerSecret = "sk_" + mark + "_partner"
	unusedSecret  = "sk_" + mark + "_unused"
)

var secretRules = `
domain: other
descriptors:
- {key: team, rate_limit: {unit: hour, requests_per_unit: 5}}
---
domain: shop
descriptors:
- key: account
  rate_limit: {unit: month, requests_per_unit: 1000, quota: {enforcement: local_first}}
  descriptors:
  - {key: api_key, rate_limit: {unit: hour, requests_per_unit: 5, quota: {enforcement: local_first}}}
- {key: api_key, rate_limit: {unit: hour, requests_per_unit: 7}}
- {key: api_key, value: "=` + rules.Digest(partnerSecret) + `", rate_limit: {unit: hour, requests_per_unit: 77}}
- {key: tenant, rate_limit: {unit: hour, requests_per_unit: 1, quota: {enforcement: local_first}}}
- {key: path, value: /export, rate_limit: {unit: hour, requests_per_unit: 5}}
- key: plan
  value: pro
  descriptors: [{key: org, rate_limit: {unit: month, requests_per_unit: 9, quota: {counter: c}}}]
`

// reportedSpellings have leaked before.
var reportedSpellings = []string{
	"account=hooli&api_key=%s", "account=hooli, %s", "account=hooli;api_key=%s", "account=hooli|api_key=%s",
	"account=hooli\tapi_key=%s", "tenant=t1 %s", "tenant=t1, %s", "tenant=t1, api_key: %s", "api_key==%s", "apikey=%s",
	"Bearer %s", "%s",
}

// spell puts a secret somewhere among keys that have usage, denials, a block, or nothing.
func spell(r *rand.Rand, secret string) string {
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	separator := func() string {
		all := []rune(" \t!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~\u00a0\u3001\u200b")
		return pick(", ", " ", string(all[r.IntN(len(all))]), string(all[r.IntN(len(all))])+pick("", " ", ","))
	}
	others := pick("account=hooli", "account=unpaid", "account=ghost", "tenant=t1", "team=a", "path=/export",
		"plan=pro, org=acme", "org=acme", "hooli", "api_key=="+rules.Digest(usedSecret))
	form := pick("%s", "api_key=%s", "api_key: %s", "API_KEY=%s", "apikey=%s", "plan=%s", "account=%s", "%s=x",
		`api_key="%s"`, "api_key=%s*=="+rules.Digest(usedSecret), "api_key=%s*="+rules.Digest(usedSecret))
	parts := []string{others, fmt.Sprintf(form, secret)}
	if r.IntN(3) == 0 {
		parts[0], parts[1] = parts[1], parts[0]
	}
	return pick("", "", "", "shop ", "other ") + strings.Join(parts, separator())
}

// witness sees the cluster's log, and all between the browser and the console.
type witness struct {
	t *testing.T

	mu       sync.Mutex
	answered map[string]bool // by route and search text
}

// forbidden also has a digest, because a key that nothing has must not appear in any form.
var forbidden = []string{mark, rules.Digest(unusedSecret)}

func (w *witness) inspect(where, text string) {
	for _, word := range forbidden {
		if strings.Contains(strings.ToLower(text), word) {
			w.t.Errorf("%s has %s: %.600s", where, word, text)
		}
	}
}

func (w *witness) Write(line []byte) (int, error) {
	w.inspect("the log", string(line))
	return len(line), nil
}

func (w *witness) watch(console http.Handler) http.Handler {
	return http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("handwritten") {
			w.inspect("a request's URL", r.URL.String())
		}
		answer := httptest.NewRecorder()
		console.ServeHTTP(answer, r)
		question := r.URL.Path + " " + r.FormValue("find")
		w.inspect("the answer to "+question, answer.Body.String())
		maps.Copy(out.Header(), answer.Header())
		out.WriteHeader(answer.Code)
		_, _ = answer.Body.WriteTo(out) // the browser may have left
		w.mu.Lock()
		defer w.mu.Unlock()
		w.answered[question] = true
	})
}

func (w *witness) awaitAnswer(route, text string) {
	w.t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		w.mu.Lock()
		isAnswered := w.answered["/console/"+route+" "+text]
		w.mu.Unlock()
		if isAnswered {
			return
		}
	}
	w.t.Fatalf("the page has not asked %s for %q", route, text)
}

// spy notes in the tab's storage if the page or its history has a forbidden word, even for a moment.
var spy = `{
	const inspect = text => {
		const at = text.search(/` + strings.Join(forbidden, "|") + `/i)
		if (at >= 0) sessionStorage.leak = text.slice(Math.max(0, at - 200), at + 200)
	}
	new MutationObserver(() => inspect(document.documentElement?.outerHTML ?? ''))
		.observe(document, { subtree: true, childList: true, characterData: true, attributes: true })
	for (const name of ['pushState', 'replaceState']) {
		const original = history[name].bind(history)
		history[name] = (...all) => { inspect(JSON.stringify(all)); original(...all) }
	}
}`

type secretTrial struct {
	liveConsole
	*witness
	conn *grpc.ClientConn
}

func TestNoSpellingOfATypedSecretIsRepeated(t *testing.T) {
	seen := &witness{t: t, answered: map[string]bool{}}
	logger := slog.New(slog.NewTextHandler(seen, &slog.HandlerOptions{Level: slog.LevelDebug}))
	w := startWatchedConsole(t, quoratetest.Config{Rules: secretRules, Logger: logger}, seen.watch)
	conn := must(grpc.NewClient(w.cluster.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer conn.Close()
	script := page.AddScriptToEvaluateOnNewDocumentParams{Source: spy}
	must(chromedp.Call(w, page.AddScriptToEvaluateOnNewDocument, script))
	trial := secretTrial{w, seen, conn}
	trial.sendRequests()

	seed := rand.Uint64()
	t.Log("seed", seed)
	r := rand.New(rand.NewPCG(seed, 0))
	var texts []string
	for _, form := range reportedSpellings {
		texts = append(texts, fmt.Sprintf(form, usedSecret))
	}
	for range 25 {
		texts = append(texts, spell(r, usedSecret), spell(r, unusedSecret))
	}
	trial.typeEach(texts)
	for range 200 { // without the browser, which is slow
		trial.post(spell(r, usedSecret))
		trial.post(spell(r, unusedSecret))
	}
	trial.findRealKeys()
	trial.followHandwrittenLinks()
	trial.inspectLists()
	leak := must(chromedp.Run(w, chromedp.Evaluate[string](`sessionStorage.leak ?? ''`)))
	seen.inspect("the page or its history", leak)
	w.checkBrowserErrors()
}

func (w secretTrial) sendRequests() {
	unpaid := &quoratev1.BlockKey{Entries: []*quoratev1.Entry{{Key: "account", Value: "unpaid"}}}
	must(quoratev1.NewBlocksClient(w.conn).AddBlocks(w,
		&quoratev1.AddBlocksRequest{Domain: "shop", Keys: []*quoratev1.BlockKey{unpaid}}))
	for _, query := range []string{
		"account=hooli", "account=hooli&api_key=" + usedSecret, "api_key=" + partnerSecret, "account=unpaid",
		"tenant=t1", "tenant=t1", "path=/export", "plan=pro&org=acme",
	} {
		w.check("us", query)
	}
}

func (w secretTrial) openLimits() {
	w.Do(chromedp.Navigate(w.url))
	w.shows("#keys", "account=hooli")
}

// paste enters a text at once, as people enter a secret.
func (w liveConsole) paste(text string) {
	w.Is(fmt.Sprintf(`document.querySelector('#find').value = %q`, text))
	w.Do(chromedp.SendKeys("#find", kb.Enter))
}

func (w secretTrial) typeEach(texts []string) {
	w.openLimits()
	for _, text := range texts {
		w.paste(text)
		w.awaitAnswer("why", text)
		w.awaitAnswer("state", text)
	}
	for _, text := range texts {
		w.Do(chromedp.Navigate(w.url + "/console/customer"))
		w.Await("the page is ready", `document.querySelector('#waiting').hidden`)
		w.paste(text)
		w.awaitAnswer("accounts", text)
		w.Await("the page shows a customer, a result or a problem",
			`document.querySelector('#account:not([hidden]), #accounts li, #problem:not([hidden])')`)
	}
}

// post sends a text to every route that takes one, and as the keys of a link. The witness reads the answers.
func (w secretTrial) post(text string) {
	form := url.Values{"find": {text}, "domain": {"shop"}}
	for pair := range strings.SplitSeq(text, ", ") {
		key, value, _ := strings.Cut(pair, "=")
		form.Set("key."+key, value)
	}
	for _, route := range []string{"why", "state", "accounts", "account", "bans"} {
		answer := must(http.PostForm(w.url+"/console/"+route, form))
		answer.Body.Close()
		if answer.StatusCode != http.StatusOK {
			w.witness.t.Errorf("%s reports an outage for %q: %s", route, text, answer.Status)
		}
	}
}

// findRealKeys requires that a secret still finds its key, and that the URL gets its digest.
func (w secretTrial) findRealKeys() {
	digest := "api_key==" + rules.Digest(usedSecret)
	w.openLimits()
	for _, text := range []string{"api_key=" + usedSecret + ", account=hooli", "account=hooli api_key=" + usedSecret} {
		w.paste(text)
		w.awaitAnswer("why", text)
		w.shows("#why p", "5 per hour")
		w.shows("#name", digest)
		w.shows("#keys", digest)
		w.hasURL("ask=shop+account=hooli,+" + digest)
	}
	w.Do(chromedp.Reload())
	w.shows("#why-for", digest)
	w.paste("api_key=" + partnerSecret)
	w.shows("#why p", "77 per hour")
	w.shows("#name", rules.Digest(partnerSecret))
	w.search(usedSecret)
	w.shows("#keys", digest)
	w.hasURL("find=account=hooli,+" + digest)
	w.paste("api_key==" + usedSecret)
	w.shows("#why p", "Invalid question: the value of `api_key` is marked as a digest")
}

func (w secretTrial) followHandwrittenLinks() {
	open := func(path string, query url.Values) {
		query.Set("handwritten", "")
		w.Do(chromedp.Navigate(w.url + path + "?" + query.Encode()))
		w.Await("the address bar has no secret", `!location.href.includes('`+mark+`')`)
	}
	open("/console/customer", url.Values{"domain": {"shop"}, "key.api_key": {usedSecret}})
	w.shows("#digests", "The value of api_key is shown as its digest, because the rules hash it.")
	w.hasURL("key.api_key==" + rules.Digest(usedSecret))
	for _, query := range []url.Values{
		{"domain": {"shop"}, "key.api_key": {unusedSecret}},
		{"domain": {"shop"}, "key.account": {"hooli&api_key=" + usedSecret}},
		{"domain": {"shop"}, "key.account": {"hooli"}, "key." + usedSecret: {""}},
		{"domain": {"shop"}, "key.account": {"hooli"}, "budget": {usedSecret}},
		{"find": {unusedSecret}},
	} {
		open("/console/customer", query)
		w.Await("the page names a problem", `!document.querySelector('#problem').hidden`)
	}
	open("/", url.Values{"find": {unusedSecret}})
}

// inspectLists requires that the questions have left nothing for other operators to see.
func (w secretTrial) inspectLists() {
	for _, find := range []string{"", "hooli", "ghost", "t1", mark} {
		a := must(quoratev1.NewAdminClient(w.conn).Activity(w, &quoratev1.ActivityRequest{Find: find, Limit: 200}))
		w.inspect("the leader's list", a.String())
		if strings.Contains(a.String(), "ghost") {
			w.witness.t.Errorf("a question has created a key: %v", a.GetKeys())
		}
	}
	usage := must(quoratev1.NewAccountsClient(w.conn).ListUsage(w, &quoratev1.ListUsageRequest{Domain: "shop"}))
	w.inspect("the list of usage", usage.String())
}
