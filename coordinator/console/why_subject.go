package console

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/console/verdict"
	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// domainsAtOnce is how many domains are asked about a typed descriptor concurrently. Each costs a dry run.
const domainsAtOnce = 16

// subject is the descriptor that "is this denied?" is about, with the leader's explanation.
type subject struct {
	domain    string
	entries   []*quoratev1.Entry
	customer  string // the query of their page, if the explanation has no budget that leads there
	explained *quoratev1.ExplainResponse
	activity  *quoratev1.ActivityResponse // nil if it was not asked for yet
}

// subjectOfKey explains a key of the list.
func (s *Server) subjectOfKey(ctx context.Context, id []byte) (sub subject, err error) {
	sub.activity, err = s.activity(ctx, id)
	if err != nil {
		return sub, err
	}
	if chart := sub.activity.GetChart(); chart != nil {
		id = chart.GetKey().GetKey() // it has another key since a reset, and in each fixed window
	}
	sub.domain, sub.entries = descriptorOf(quota.Key(id))
	q := &quoratev1.ExplainRequest{Key: id}
	if activity.IsBlocked(quota.Key(id)) {
		q = &quoratev1.ExplainRequest{Domain: sub.domain, Entries: sub.entries}
	}
	sub.explained, err = ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Explain, q)
	return sub, err
}

// subjectOfText explains a text like "account=acme, path=/" in the domain before it, or else in the most relevant one.
// set must have a domain.
func (s *Server) subjectOfText(ctx context.Context, set *rules.Set, text string) (subject, error) {
	domains, entries := readTyped(set, text)
	domains = domainsFor(set, domains, entries)
	if err := checkDigests(set, domains, entries); err != nil {
		return subject{}, err
	}
	var all []subject
	for some := range slices.Chunk(domains, domainsAtOnce) {
		found, err := askEach(some, func(domain string) (subject, error) {
			q := &quoratev1.ExplainRequest{Domain: domain, Entries: entries}
			x, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Explain, q)
			return subject{domain: domain, entries: entries, explained: x}, err
		})
		if err != nil {
			return subject{}, err
		}
		all = append(all, found...)
	}
	sub := slices.MaxFunc(all, func(a, b subject) int { return relevance(a.explained) - relevance(b.explained) })
	if sub.explained.GetIncomplete() {
		return s.completeSubject(ctx, set, sub)
	}
	return sub, nil
}

// completeSubject handles keys that match no rule by themselves, like org=acme without a plan. If they name an account,
// it explains that, as a click in the list does. Of several, it takes the one that is nearest to its limit.
func (s *Server) completeSubject(ctx context.Context, set *rules.Set, sub subject) (subject, error) {
	shown := shownCustomer(set, sub.domain, sub.entries)
	accounts, _, _ := s.accountsBelow(ctx, sub.domain, shown.entries()) // without them, the first answer stands
	c, _ := storedInAccounts(accounts).formOf(set, shown)
	sub.customer = c.query()
	accounts = slices.DeleteFunc(accounts, func(b *quoratev1.BudgetUsage) bool {
		return b.GetMeter() || b.GetOverride() || !maps.Equal(b.GetKeys(), c.keys)
	})
	if len(accounts) == 0 {
		return sub, nil
	}
	byUse := func(a, b *quoratev1.BudgetUsage) int { return cmp.Compare(usedOf(a), usedOf(b)) }
	return s.subjectOfKey(ctx, []byte(slices.MaxFunc(accounts, byUse).GetKey()))
}

// lookUpSubject returns the stored keys that concern a subject, or the limit that decides it. l may be nil.
func (s *Server) lookUpSubject(
	ctx context.Context, set *rules.Set, sub subject, l *quoratev1.ExplainedLimit,
) (storedKeys, error) {
	all := storedInExplanation(sub.explained)
	if chart := sub.activity.GetChart(); chart != nil {
		return append(all, customerOfKey(quota.Key(chart.GetKey().GetKey())).keys), nil
	}
	c := customerWith(sub.domain, sub.entries)
	if l.GetAccount() != nil { // it has the values as the rules count them
		c = customerOfKey(quota.Key(l.GetAccount().GetKey()))
	}
	all, err := s.lookUp(ctx, set, c, all)
	if isRefusal(err) {
		return all, nil
	}
	return all, err
}

// domainsFor returns the domains whose rules use a key of the entries, or all if none does.
func domainsFor(set *rules.Set, domains []string, entries []*quoratev1.Entry) []string {
	using := slices.DeleteFunc(slices.Clone(domains), func(domain string) bool {
		isUsed := func(e *quoratev1.Entry) bool { return isKeyIn(set, []string{domain}, e.GetKey()) }
		return !slices.ContainsFunc(entries, isUsed)
	})
	if len(using) == 0 {
		return domains
	}
	return using
}

// relevance ranks the explanations of one descriptor in several domains. A strict domain denies every descriptor of
// the others as unmatched, so that alone counts for little.
func relevance(x *quoratev1.ExplainResponse) int {
	isDenied := func(v *quoratev1.Verdict) bool { return v.GetOutcome() == quoratev1.Verdict_OUTCOME_DENIES }
	isLimited := func(v *quoratev1.Verdict) bool { return isDenied(v) && v.GetReason() != "unmatched" }
	wouldAsk := func(v *quoratev1.Verdict) bool { return v.GetOutcome() == quoratev1.Verdict_OUTCOME_WOULD_ASK }
	strongestFirst := []bool{
		slices.ContainsFunc(x.GetVerdicts(), isLimited),
		slices.ContainsFunc(x.GetDenials(), verdict.IsRecent),
		slices.ContainsFunc(x.GetVerdicts(), wouldAsk),
		len(x.GetLimits()) > 0,
		len(x.GetDenials()) > 0,
		x.GetIncomplete(),
		slices.ContainsFunc(x.GetVerdicts(), isDenied),
	}
	rank := 0
	for _, holds := range strongestFirst {
		rank *= 2
		if holds {
			rank++
		}
	}
	return rank
}
