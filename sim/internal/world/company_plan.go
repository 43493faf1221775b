package world

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/draw"
)

// tariff describes a company's rules.
type tariff struct {
	unit, zone string
	// hour is the time of day at which periods begin.
	hour     int
	requests int
	// name and counter name the limit and its counter. Edits never reuse a name.
	name, counter string
	// was is the former counter, if the last edit says so.
	was string
	// counters is set if edits change the limit's counter instead of its size.
	counters bool
	// beside adds a rate limit to the rule.
	beside, shadow bool
	// stranded misspells the domain, so that no rule counts the customers.
	stranded bool
	// free is the name of the smaller of two plans that share the counter, and empty without plans.
	free string
	// prepaid adds a prepaid budget. lines adds two budgets for one customer, and merged gives these one counter.
	prepaid, lines, merged bool
	// localFirst is the enforcement of all budgets. No edit changes it.
	localFirst bool
	// metered adds a meter to the rule of the plans, and final gives it `counts: final`.
	metered, final bool
}

const (
	prepaidCustomer = "pam"
	mergedCustomer  = "max"

	prepaidAccount = "firm|credit=" + prepaidCustomer
	// proTimes is the size of the pro plan, as a multiple of the free one.
	proTimes    = 3
	mergedLimit = 150
)

var (
	tariffZones      = []string{"UTC", "UTC", "America/New_York", "Asia/Kolkata"}
	tariffThresholds = []int64{50, 100, 150}
)

func firstTariff(p *Plan, seed uint64) tariff {
	r := rand.New(rand.NewPCG(seed, 0x7a21ff))
	has := func(f *draw.Feature) bool { return slices.Contains(p.Features, f.Name) }
	t := tariff{
		unit: draw.OneOf(r, "day", "week", "month", "month"), zone: draw.OneOf(r, tariffZones...), requests: 20 + r.IntN(100),
		counters: r.IntN(2) == 0, shadow: r.IntN(6) == 0, prepaid: has(draw.Prepaid), lines: has(draw.MergedAccounts),
		localFirst: has(draw.LocalFirstTariff),
	}
	if has(draw.Plans) {
		t.free = "free"
		t.counter = "calls"
		t.counters = true
	}
	if has(draw.FinalMeter) {
		t.name = "plan" // a rule with several limits names them
		t.metered = true
		t.final = !has(draw.OlderVersion)
	}
	return t
}

// edited returns the tariff after a random edit. serial must be unique.
func (t tariff) edited(r *rand.Rand, serial int, mayStrand bool) tariff {
	t.was = ""
	if t.stranded {
		t.stranded = false
		return t
	}
	if t.free != "" && r.IntN(4) == 0 {
		t.free = fmt.Sprint("starter-", serial)
		return t
	}
	switch r.IntN(9) {
	case 0:
		t.hour = r.IntN(24)
	case 1:
		t.zone = draw.OneOf(r, tariffZones...)
	case 2, 3:
		t.name = fmt.Sprint("plan-", serial)
		t.beside = r.IntN(2) == 0
	case 4, 5:
		if t.counters {
			t.was = draw.OneOf(r, "", t.counter)
			t.counter = fmt.Sprint("calls-", serial)
		} else {
			t.requests = 20 + r.IntN(100)
		}
	case 6:
		t.shadow = !t.shadow
	case 7:
		t.unit = draw.OneOf(r, "day", "week", "month")
	default:
		t.stranded = mayStrand
	}
	return t
}

// tariffFile is the name of a company's document.
const tariffFile = "firm.yaml"

// withTariff returns sources with the tariff's document added or replaced.
func withTariff(sources []quota.Source, t tariff) []quota.Source {
	others := slices.DeleteFunc(slices.Clone(sources), func(s quota.Source) bool { return s.Name == tariffFile })
	return append(others, quota.Source{Name: tariffFile, Text: t.text()})
}

func isOfCompany(k quota.Key) bool { return strings.HasPrefix(string(k), "firm|") }

func (t tariff) text() string {
	all := []string{t.rule(t.requests)}
	if t.free != "" {
		all = []string{under("plan", t.free, t.rule(t.requests)), under("plan", "pro", t.rule(proTimes*t.requests))}
	}
	if t.prepaid {
		all = append(all, "{key: credit, rate_limit: {quota: {prepaid: true"+t.enforcement()+"}}}")
	}
	if t.lines {
		const rule = "{key: member, rate_limit: {unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window%s}}}"
		member := fmt.Sprintf(rule, mergedLimit, only(t.merged, ", counter: lines")+t.enforcement())
		all = append(all, under("line", "a", member), under("line", "b", member))
	}
	return fmt.Sprintf("{domain: %s, descriptors: [%s]}\n", either(t.stranded, "frim", "firm"), strings.Join(all, ", "))
}

// enforcement returns the suffix for each budget's `quota` block.
func (t tariff) enforcement() string { return only(t.localFirst, ", enforcement: local_first") }

func under(key, value, rule string) string {
	return fmt.Sprintf("{key: %s, value: %s, descriptors: [%s]}", key, value, rule)
}

// rule returns the rule for regulars and guests, with some limit.
func (t tariff) rule(requests int) string {
	block := fmt.Sprintf(`algorithm: fixed_window, time_zone: %s, starts: "%02d:00", notify_at: %s`,
		t.zone, t.hour, strings.ReplaceAll(fmt.Sprint(tariffThresholds), " ", ", "))
	if t.counter != "" {
		block += ", counter: " + t.counter + only(t.was != "", ", was: "+t.was)
	}
	limit := fmt.Sprintf("unit: %s, requests_per_unit: %d, quota: {%s}", t.unit, requests, block+t.enforcement())
	limits := "rate_limit: {" + limit + "}"
	if t.name != "" {
		rate := only(t.beside, ", {name: fast, unit: second, requests_per_unit: 200}")
		limits = fmt.Sprintf("rate_limits: [{name: %s, %s}%s]", t.name, limit, rate+only(t.metered, ", "+t.meter()))
	}
	return fmt.Sprintf("{key: customer, shadow_mode: %t, %s}", t.shadow, limits)
}

// entries returns the descriptor of a request. Its last entry has the customer's name.
func (t tariff) entries(b *buyer, r *rand.Rand) []rules.Entry {
	switch {
	case b.kind == prepaid:
		return []rules.Entry{{Key: "credit", Value: b.name}}
	case b.kind == merged:
		return []rules.Entry{{Key: "line", Value: draw.OneOf(r, "a", "b")}, {Key: "member", Value: b.name}}
	case t.free == "":
		return []rules.Entry{{Key: "customer", Value: b.name}}
	}
	return []rules.Entry{{Key: "plan", Value: either(b.pro, "pro", t.free)}, {Key: "customer", Value: b.name}}
}

// limitsOf returns the limits of the plans that a customer can choose, in micro-tokens. A meter has none.
func (t tariff) limitsOf(b *buyer) []int64 {
	free := int64(quota.Whole(uint64(t.requests)))
	switch {
	case b.kind == meter:
		return nil
	case b.kind == prepaid:
		return []int64{0}
	case b.kind == merged:
		return []int64{int64(quota.Whole(mergedLimit))}
	case t.free != "":
		return []int64{free, proTimes * free}
	}
	return []int64{free}
}

// planOf returns the plan that a customer's requests name, as an index into limitsOf.
func (t tariff) planOf(b *buyer) int {
	if b.pro {
		return len(t.limitsOf(b)) - 1
	}
	return 0
}

// accounts returns the keys under which a customer can appear in the export.
func (t tariff) accounts(b *buyer) []quota.Key {
	switch b.kind {
	case meter:
		return []quota.Key{t.meterAccount(b.name)}
	case prepaid:
		return []quota.Key{prepaidAccount}
	case merged:
		const member = "|member=" + mergedCustomer
		return []quota.Key{"firm|line=a" + member, "firm|line=b" + member, "firm" + member + "##counter+lines"}
	default:
		return []quota.Key{t.account(b.name)}
	}
}

// counting returns those of a customer's accounts that count new requests.
func (t tariff) counting(b *buyer) []quota.Key {
	all := t.accounts(b)
	switch {
	case b.kind != merged:
		return all
	case t.merged:
		return all[2:]
	}
	return all[:2]
}

// account returns the key of the account of a regular or a guest.
func (t tariff) account(customer string) quota.Key {
	key := "firm|customer=" + customer
	switch {
	case t.counter != "":
		key += "##counter+" + t.counter
	case t.name != "":
		key += "#" + t.name
	}
	return quota.Key(key)
}
