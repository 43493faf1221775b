package console

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// customer identifies one budget of one customer. Users share links to its page, so the query format must not change:
//
//	console/customer?domain=shop&key.customer=ann&budget=monthly
type customer struct {
	domain, budget string
	keys           map[string]string
}

const keyPrefix = "key."

// customerOf returns the customer that owns b. It has no keys for a rate limit (nil) or a per-request override.
func customerOf(domain string, b *quoratev1.BudgetUsage) customer {
	if b.GetOverride() {
		return customer{}
	}
	return customer{domain, b.GetName(), b.GetKeys()}
}

func customerFromQuery(query url.Values) customer {
	c := customer{query.Get("domain"), query.Get("budget"), map[string]string{}}
	for name := range query {
		if key, ok := strings.CutPrefix(name, keyPrefix); ok {
			c.keys[strings.ToValidUTF8(key, "�")] = strings.ToValidUTF8(query.Get(name), "�")
		}
	}
	return c
}

// query is the inverse of customerFromQuery. It returns "" if there are no keys.
func (c customer) query() string {
	if len(c.keys) == 0 {
		return ""
	}
	query := url.Values{"domain": {c.domain}}
	if c.budget != "" {
		query.Set("budget", c.budget)
	}
	for key, value := range c.keys {
		query.Set(keyPrefix+key, value)
	}
	return query.Encode()
}

// entries returns the keys as descriptor entries, sorted.
func (c customer) entries() (all []*quoratev1.Entry) {
	for _, key := range slices.Sorted(maps.Keys(c.keys)) {
		e := &quoratev1.Entry{Key: key, Value: c.keys[key]}
		first, _, _ := strings.Cut(key, "#") // a repeated key is stored as key#2
		if _, repeated := c.keys[first]; repeated {
			e.Key = first
		}
		all = append(all, e)
	}
	return all
}

// String formats the keys with unprintable characters escaped, so that one customer cannot be mistaken for another.
func (c customer) String() string {
	var parts []string
	for _, e := range c.entries() {
		parts = append(parts, e.GetKey()+"="+e.GetValue())
	}
	return visible(strings.Join(parts, ", "))
}

// visible escapes the characters that a page would not show, such as those that change the direction of a text.
func visible(text string) string {
	var out strings.Builder
	for _, r := range text {
		if strconv.IsGraphic(r) {
			out.WriteRune(r)
		} else {
			out.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		}
	}
	return out.String()
}

func (s *Server) getCustomer(ctx context.Context, c customer) (*quoratev1.GetCustomerResponse, error) {
	return askService(ctx, s.cfg.Cluster, quoratev1.NewCustomersClient, quoratev1.CustomersClient.GetCustomer,
		&quoratev1.GetCustomerRequest{Domain: c.domain, Keys: c.keys, Budget: c.budget})
}

// account serves all the data for a customer's page.
func (s *Server) account(w http.ResponseWriter, r *http.Request) {
	_ = r.ParseForm()              // what cannot be parsed names no customer
	set, _ := s.rules(r.Context()) // organisationOf reports an error
	c, err := s.customerOfLink(r.Context(), set, customerFromQuery(r.Form))
	var out account
	if err == nil {
		out, err = s.accountOf(r.Context(), set, c)
	}
	if err == nil {
		out.Link = c.query()
		answer(w, out)
		return
	}
	failed := found{trouble: troubleOf(withoutTypedText(set, err))}
	if failed.Refused && !hasSecrets(set) {
		failed.Link = c.query()
	}
	answer(w, failed)
}

// customerOfLink returns the customer whom a link names, in their stored form: a person may have written the link.
func (s *Server) customerOfLink(ctx context.Context, set *rules.Set, typed customer) (customer, error) {
	if !hasSecrets(set) {
		return typed, nil
	}
	resp, _ := s.getCustomer(ctx, typed) // only a shortcut
	all, err := s.lookUp(ctx, set, typed, storedInCustomer(resp))
	if stored, ok := all.formOf(set, typed); ok {
		stored.budget = typed.budget // GetCustomer refuses an unknown one
		return stored, nil
	}
	if err != nil && !isRefusal(err) {
		return customer{}, err
	}
	return customer{}, refusal{why: nobodyHasTheKeys}
}

// accountOf gathers a customer's page. set may be nil.
func (s *Server) accountOf(ctx context.Context, set *rules.Set, c customer) (account, error) {
	resp, err := s.getCustomer(ctx, c)
	if err == nil && isOnlyRate(resp.GetCustomer()) {
		err = refusal{why: "no budget applies to this customer"}
	}
	// An organisation may have several budgets, or only the accounts below it.
	mayBeOrganisation := isRefusal(err) && c.budget == "" && len(c.keys) > 0
	if err != nil && !mayBeOrganisation {
		return account{}, err
	}
	losses := make(chan []string, 1)
	go func() { losses <- s.lossWarnings(ctx, c) }() // it can wait for a region, and ends with the request
	org := s.organisationOf(ctx, c)
	limits, limitsErr := s.temporaryLimits(ctx, c.domain)
	blocks, blocksErr := s.blocks(ctx, c.domain, c.entries())
	blocks = append(blocks, c.zeroLimitsAsBlocks(limits)...)
	denials, denialsErr := s.denials(ctx, c)
	seen := org.seen || len(blocks)+len(denials.GetDenials()) > 0
	if err != nil && !seen {
		return account{}, err
	}
	out := account{Text: shownCustomer(set, c.domain, c.entries()).String(), Where: c.domain, Doubts: []string{}}
	if err == nil {
		out = describeAccount(resp, describeTemporaryLimit(set, limits, resp.GetCustomer()))
		shown := customerOf(c.domain, usageOf(resp.GetCustomer())).query()
		isShown := func(candidate row) bool { return candidate.Customer == shown }
		if i := slices.IndexFunc(org.Budgets, isShown); i >= 0 {
			s.addPlan(ctx, &out, set, c.domain, org.Budgets[i].usage)
		}
		org.Budgets = slices.DeleteFunc(org.Budgets, isShown)
		org.Meters = slices.DeleteFunc(org.Meters, isShown)
	}
	out.Digests = describeDigests(set, shownCustomer(set, c.domain, c.entries()))
	out.Doubts = append(out.Doubts, <-losses...)
	if limitsErr != nil {
		out.Doubts = append(out.Doubts, "Temporary limits are unavailable. "+sayCause(limitsErr))
	}
	markBlocked(org.Keys, blocks)
	markBlocked(org.Rates, blocks)
	out.Organisation = org
	out.UsedUp = org.describeExhausted(set, c.domain, denials.GetDenials())
	out.Denials, out.DenialsSay = s.describeDenials(ctx, denials)
	if denialsErr != nil {
		out.DenialsSay = ""
		out.Doubts = append(out.Doubts, "The latest denials are unavailable. "+sayCause(denialsErr))
	}
	out.Blocks = describeBlocks(blocks)
	out.Blocked = slices.ContainsFunc(blocks, func(b *quoratev1.Block) bool { return c.isBlockedBy(set, b) })
	if blocksErr != nil {
		out.BlocksProblem = describeBlocksError(blocksErr)
	}
	if !seen && !hasRecordOrUsage(resp) && org.complete && blocksErr == nil {
		out.Nobody = "No customer has " + out.Text + ": there is no record, usage or block for it. Check the spelling. " +
			"A new customer would get this: " + out.Says
	}
	return out, nil
}

// lossWarnings returns what `quoratectl usage` says of usage that is missing from a customer's periods.
func (s *Server) lossWarnings(ctx context.Context, c customer) (all []string) {
	q := &quoratev1.ListUsageRequest{Domain: c.domain, Entries: c.entries(), Period: "all"}
	usage, err := askService(ctx, s.cfg.Cluster, quoratev1.NewAccountsClient, quoratev1.AccountsClient.ListUsage, q)
	if err != nil && !isRefusal(err) { // a customer without a budget has no usage
		return []string{"It is unknown whether usage was lost. " + sayCause(err)}
	}
	for _, warning := range usage.GetWarnings() {
		all = append(all, "Warning: "+warning+".")
	}
	return all
}

// isOnlyRate reports whether a customer has a custom rate limit, but neither a budget nor a budget record.
func isOnlyRate(c *quoratev1.Customer) bool {
	return c.GetRate() != "" && c.GetPer() == "" && c.GetVersion() == 0
}

// hasRecordOrUsage reports whether a customer exists. GetCustomer also succeeds for keys that were never used.
func hasRecordOrUsage(resp *quoratev1.GetCustomerResponse) bool {
	c := resp.GetCustomer()
	hasUsage := c.GetUsed() > 0 || c.GetPeriod().GetCharged() > 0 || len(resp.GetClosedPeriods()) > 0
	return c.GetVersion() > 0 || hasUsage
}
