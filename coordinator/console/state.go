package console

import (
	"cmp"
	"context"
	"encoding/base64"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// state is what the page asks for every second. Only the page reads it, so the names may change.
type state struct {
	// Problem is the error if nothing but the coordinators is known: there is no leader, or it does not answer.
	// Cause then says it for people.
	Problem      string        `json:"problem,omitempty"`
	Cause        string        `json:"cause,omitempty"`
	Coordinators []coordinator `json:"coordinators"`
	// Term and Second number the newest second of all lists.
	Term    uint64      `json:"term"`
	Second  int64       `json:"second"`
	Limit   *limit      `json:"limit"`
	Regions []region    `json:"regions"`
	Keys    []key       `json:"keys"`
	Rules   []ruleTotal `json:"rules"`
	Faults  bool        `json:"faults"`
	Try     string      `json:"try,omitempty"`
	// Rule is the rule that the chart shows if there is no Limit.
	Rule string `json:"rule,omitempty"`
	// Link is what the URL may keep of the search text: see stored.go.
	Link string `json:"link"`
}

type coordinator struct {
	Name    string `json:"name"`
	State   string `json:"state"`             // leads, follows, stopped, or unknown
	Version string `json:"version,omitempty"` // empty if unknown
}

// key is a line of the list.
type key struct {
	ID     string  `json:"id"`
	Text   string  `json:"text"`
	Rule   string  `json:"rule"`  // the name of the rule, or its id
	Label  string  `json:"label"` // the name, if it says more than the key and the limit do
	Amount uint32  `json:"amount"`
	Every  string  `json:"every"` // second, or 10 minutes
	Used   float64 `json:"used"`
	Asked  float64 `json:"asked"`
	Denied float64 `json:"denied"`
	// Shadow says that all denials were admitted anyway. ShadowDenied counts those that were.
	Shadow       bool    `json:"shadow,omitempty"`
	ShadowDenied float64 `json:"shadow_denied,omitempty"`
	// Algorithm is that of the limit, for example token_bucket.
	Algorithm string `json:"algorithm"`
	// Customer is the query of the customer's page, and Terms their limit and balance in words. Only budgets have them.
	Customer string `json:"customer,omitempty"`
	Terms    string `json:"terms,omitempty"`
	// Meter says that the key has no limit, so that Used means nothing.
	Meter bool `json:"meter,omitempty"`
	// Blocked says that the line counts the blocked requests of a descriptor, and is that of no limit.
	Blocked bool `json:"blocked,omitempty"`
	// ServesOverage says that its budget denies nothing when it is used up.
	ServesOverage bool `json:"serves_overage,omitempty"`
	// Regions had requests for it in the last minute.
	Regions []string `json:"regions,omitempty"`
	// Enforcement is local_first or per_region, and empty for a strict limit.
	Enforcement string `json:"enforcement,omitempty"`
}

// limit is the key that the chart shows.
type limit struct {
	key
	Seconds float64 `json:"seconds"` // the period of the limit
	Rate    float64 `json:"rate"`    // a second
	Burst   float64 `json:"burst"`
	Budget  *budget `json:"budget,omitempty"`
}

// budget is what is booked of a limit that the coordinators count, in tokens.
type budget struct {
	Used    float64 `json:"used"`
	Left    float64 `json:"left"`
	Says    string  `json:"says"` // what is used and left, without a full stop
	Prepaid bool    `json:"prepaid"`
	Held    bool    `json:"held"` // running calls hold some of it
}

type region struct {
	Name     string    `json:"name"`
	Joined   bool      `json:"joined"`
	Part     float64   `json:"part"`
	Own      float64   `json:"own"`
	May      float64   `json:"may"` // the allowance of a budget
	Admitted []float64 `json:"admitted"`
	Denied   []float64 `json:"denied"`
	WasAway  []int     `json:"was_away"`
	Away     float64   `json:"away"`  // seconds
	Keeps    float64   `json:"keeps"` // seconds
	Heard    *float64  `json:"heard"` // seconds ago, null for never
	Answer   *float64  `json:"answer"`
	Requests float64   `json:"requests"`
	Versions []string  `json:"versions"`
	Cut      bool      `json:"cut"` // by the button
	// ShadowDomains are those whose shadow switch is on in the region.
	ShadowDomains []string `json:"shadow_domains,omitempty"`
}

type ruleTotal struct {
	Rule     string  `json:"rule"`
	Admitted float64 `json:"admitted"`
	Denied   float64 `json:"denied"`
	// Shadow and ShadowDenied are as in key.
	Shadow       bool    `json:"shadow,omitempty"`
	ShadowDenied float64 `json:"shadow_denied,omitempty"`
}

// maxKeys is the most keys that the leader lists.
const maxKeys = 200

// activityOfPage asks for the list, and for the chart of the key that the user has chosen, or else of the default key.
func (s *Server) activityOfPage(r *http.Request) (_ *quoratev1.ActivityResponse, err error) {
	n, _ := strconv.Atoi(r.FormValue("limit")) // 0 is the default
	q := &quoratev1.ActivityRequest{
		Key: keyOf(r, "key"), Sort: r.FormValue("sort"), Find: typedText(r), Limit: int32(min(max(n, 0), maxKeys)),
	}
	if len(q.GetKey()) == 0 {
		q.Key, err = s.defaultKey(r.Context(), keyOf(r, "shown"))
		if err != nil {
			return nil, err
		}
	}
	return ask(r.Context(), s.cfg.Cluster, quoratev1.AdminClient.Activity, q)
}

// defaultKey returns the most denied key of the last minute, or nil if nothing was denied; then the leader charts the
// busiest one. The key that is shown stays until another one has clearly more denials, so that the chart does not flap.
// What shadow mode has admitted counts only while nothing is really denied.
func (s *Server) defaultKey(ctx context.Context, shown []byte) ([]byte, error) {
	const clearlyMore = 1.5
	if s.cfg.Featured != "" {
		return []byte(s.cfg.Featured), nil
	}
	q := &quoratev1.ActivityRequest{Key: shown, Sort: "denied", Limit: maxKeys}
	a, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.Activity, q)
	keys := slices.DeleteFunc(a.GetKeys(), isBlockedKey) // they have no limit to draw
	if err != nil || len(keys) == 0 {
		return nil, err
	}
	denied := (*quoratev1.KeyActivity).GetDenied
	isReallyDenied := func(k *quoratev1.KeyActivity) bool { return math.Round(reallyDenied(k)) > 0 }
	if slices.ContainsFunc(keys, isReallyDenied) {
		denied = reallyDenied
	}
	byDenied := func(x, y *quoratev1.KeyActivity) int { return cmp.Compare(denied(x), denied(y)) }
	most := slices.MaxFunc(keys, byDenied)
	switch {
	case math.Round(denied(most)) == 0:
		return nil, nil
	case len(shown) > 0 && denied(most) < clearlyMore*denied(a.GetChart().GetKey()):
		return shown, nil
	}
	return most.GetKey(), nil
}

// reallyDenied returns the denials of a key that shadow mode has not admitted.
func reallyDenied(k *quoratev1.KeyActivity) float64 {
	return k.GetDenied() - k.GetShadowDenied()
}

func (s *Server) state(w http.ResponseWriter, r *http.Request) {
	a, err := s.activityOfPage(r)
	out := state{Faults: s.cfg.Faults != nil, Coordinators: []coordinator{}, Regions: []region{}, Keys: []key{}, Rules: []ruleTotal{}}
	if s.cfg.Try != nil {
		out.Try = s.cfg.Try()
	}
	if err != nil {
		out.Problem = err.Error()
		out.Cause = sayCause(err)
		out.Coordinators = coordinators(s.cfg.Cluster.statuses(r.Context()))
		answer(w, out)
		return
	}
	leader := a.GetLeader()
	out.Term, out.Second = leader.GetTerm(), a.GetSecond()
	for _, m := range leader.GetMembers() {
		c := coordinator{Name: m.GetNode(), State: "stopped"}
		if m.GetAnswers() {
			c.State = "follows"
		}
		if m.GetNode() == leader.GetNode() {
			c.State, c.Version = "leads", leader.GetVersion()
		}
		out.Coordinators = append(out.Coordinators, c)
	}
	if c := a.GetChart(); c != nil {
		k := c.GetKey()
		out.Limit = &limit{key: keyFrom(k), Seconds: seconds(k), Rate: c.GetRatePerS(), Burst: c.GetBurst()}
		if b := k.GetBudget(); b != nil {
			out.Limit.Budget = &budget{spent(b), left(b), sayUse(b, ""), b.GetPrepaid(), b.GetHeldMicrotokens() > 0}
		}
	}
	charted := a.GetChart().GetRegions()
	if c := a.GetRuleChart(); c != nil {
		out.Rule = c.GetRule()
		charted = c.GetRegions()
	}
	for _, one := range a.GetRegions() {
		out.Regions = append(out.Regions, s.region(one, charted, a.GetChart().GetKey().GetBudget()))
	}
	for _, k := range a.GetKeys() {
		out.Keys = append(out.Keys, keyFrom(k))
	}
	for _, t := range a.GetRules() {
		out.Rules = append(out.Rules, ruleTotalFrom(t))
	}
	out.Link = s.linkOfList(r.Context(), typedText(r), out)
	answer(w, out)
}

// linkOfList returns what a URL keeps of a search in the list: the part of a listed key or rule that equals it, or else
// the only key that it has found, as a secret does.
func (s *Server) linkOfList(ctx context.Context, text string, found state) string {
	if text == "" {
		return ""
	}
	if set, _ := s.rules(ctx); !hasSecrets(set) { // the set is nil after an error
		return text
	}
	isListed := slices.ContainsFunc(found.Keys, func(k key) bool { return strings.Contains(k.Text, text) })
	isRule := slices.ContainsFunc(found.Rules, func(t ruleTotal) bool { return strings.Contains(t.Rule, text) })
	isAnother := func(k key) bool { return k.Text != found.Keys[0].Text }
	switch {
	case isListed || isRule:
		return text
	case len(found.Keys) > 0 && !slices.ContainsFunc(found.Keys, isAnother):
		return found.Keys[0].Text
	}
	return ""
}

// region describes a region, with its part of the chart. b is nil unless that shows a budget.
func (s *Server) region(a *quoratev1.RegionActivity, chart []*quoratev1.ChartRegion, b *quoratev1.BudgetUsage) region {
	r := region{
		Name: a.GetRegion(), Joined: a.GetJoined(), Away: float64(a.GetAwayUs()) / 1e6, Keeps: float64(a.GetKeepsUs()) / 1e6,
		Requests: round(a.GetAdmittedPerS() + a.GetDeniedPerS()), Versions: a.GetVersions(),
		Admitted: []float64{}, Denied: []float64{}, Cut: s.cfg.Faults != nil && s.cfg.Faults.IsCut(a.GetRegion()),
		ShadowDomains: a.GetShadowDomains(),
	}
	if us := a.GetHeardUs(); us >= 0 {
		heard := float64(us) / 1e6
		r.Heard = &heard
	}
	if us := a.GetAnswerUs(); us >= 0 {
		ms := float64(us) / 1e3
		r.Answer = &ms
	}
	for _, away := range a.GetAway() {
		was := 0
		if away {
			was = 1
		}
		r.WasAway = append(r.WasAway, was)
	}
	for _, c := range chart {
		if c.GetRegion() != r.Name {
			continue
		}
		r.Part = c.GetPartPerS() // not rounded, because the page multiplies it for a limit by the minute
		r.Own = c.GetOwnPerS()
		r.May = allowance(b, c.GetAllowance())
		for i, n := range c.GetAdmitted() {
			r.Admitted = append(r.Admitted, round(float64(n)))
			r.Denied = append(r.Denied, round(float64(c.GetDenied()[i])))
		}
	}
	return r
}

func ruleTotalFrom(t *quoratev1.RuleTotal) ruleTotal {
	out := ruleTotal{
		Rule: t.GetRule(), Admitted: round(t.GetAdmittedPerS()), Denied: math.Round(t.GetDenied()),
		ShadowDenied: math.Round(t.GetShadowDenied()),
	}
	out.Shadow = out.Denied > 0 && out.ShadowDenied == out.Denied
	return out
}

func keyFrom(k *quoratev1.KeyActivity) key {
	out := key{
		ID: base64.RawURLEncoding.EncodeToString(k.GetKey()), Text: k.GetDescriptor_(), Rule: k.GetName(), Amount: k.GetRequestsPerUnit(),
		Used: round(k.GetUsed()), Asked: round(k.GetAskedPerS()), Denied: math.Round(k.GetDenied()), Shadow: k.GetShadow(),
		Algorithm: k.GetAlgorithm(), Every: periodOf(k.GetUnit(), k.GetMultiplier()),
		Regions: slices.Sorted(slices.Values(k.GetRegions())), Enforcement: k.GetEnforcement(),
		ShadowDenied: math.Round(k.GetShadowDenied()),
	}
	if out.Rule == "" {
		out.Rule = k.GetRule()
	}
	out.Label = labelOf(k)
	out.takeTerms(k.GetDomain(), k.GetBudget())
	if isBlockedKey(k) {
		out.Blocked = true
		out.Terms = "block or ban"
	}
	return out
}

// labelOf returns the name that the rules give a limit. A name like "minute" only repeats the unit, and is left out.
func labelOf(k *quoratev1.KeyActivity) string {
	if k.GetName() == k.GetUnit() {
		return ""
	}
	return cmp.Or(k.GetBudget().GetCounter(), k.GetName())
}

// takeTerms takes the limit and the balance of a budget, which may be the customer's own. b is nil for a rate.
func (k *key) takeTerms(domain string, b *quoratev1.BudgetUsage) {
	if b != nil {
		k.Customer, k.Terms = customerOf(domain, b).query(), sayTerms(b)
		k.Meter = b.GetMeter()
		k.ServesOverage = b.GetServesOverage()
	}
}

// unitSeconds are the seconds of a unit; months and years vary, and nothing depends on them.
var unitSeconds = map[string]float64{"second": 1, "minute": 60, "hour": 3600, "day": 86400, "week": 604800, "month": 2.6e6, "year": 3.15e7}

func seconds(k *quoratev1.KeyActivity) float64 {
	return unitSeconds[k.GetUnit()] * float64(max(k.GetMultiplier(), 1))
}

// round keeps three decimals, which is what the page can show.
func round(x float64) float64 { return math.Round(x*1000) / 1000 }

// coordinators says which coordinators run, and which one leads, as far as they can be asked.
func coordinators(all []*quoratev1.NodeStatusResponse) []coordinator {
	out := []coordinator{}
	leader := ""
	seen := func(name string) bool {
		return slices.ContainsFunc(out, func(c coordinator) bool { return c.Name == name })
	}
	for _, s := range all {
		leader = cmp.Or(leader, s.GetLeader())
		if s != nil && !seen(s.GetNode()) {
			out = append(out, coordinator{Name: s.GetNode(), State: "follows", Version: s.GetVersion()})
		}
	}
	for _, s := range all {
		for _, m := range s.GetMembers() {
			if seen(m.GetNode()) {
				continue
			}
			state := "unknown"
			if len(all) >= len(s.GetMembers()) { // all were asked
				state = "stopped"
			}
			out = append(out, coordinator{Name: m.GetNode(), State: state})
		}
	}
	for i := range out {
		if out[i].Name == leader {
			out[i].State = "leads"
		}
	}
	slices.SortFunc(out, func(a, b coordinator) int { return cmp.Compare(a.Name, b.Name) })
	return out
}
