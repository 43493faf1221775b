package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/fault"
)

const companyName = "company"

// hasCompany reports whether Draw gives a seed a world with a company. It is every tenth one.
func hasCompany(seed uint64) bool { return seed%10 == 8 }

// companyWorld draws a world in which a company sells plans. In half of them no store and no agent fails, so that each
// request must be on an invoice.
func companyWorld(seed uint64) Plan {
	r := rand.New(rand.NewPCG(seed, 0xc0117a9))
	p := Plan{
		Name: companyName, Company: true, Faults: fault.Draw(r), Rules: firstTariff(seed).sources(),
		Keys:  []Key{{Domain: "firm", Entries: []rules.Entry{{Key: "customer", Value: companyCustomers[0]}}}},
		Start: 4 * quota.Second, Heal: 44 * quota.Second, Duration: 64 * quota.Second,
	}
	f := &p.Faults
	f.Nonsense = 0
	f.Limits = 0
	// A company adds and removes a rate often. With new weights as well, that can meet a limit of leases which
	// docs/design.md states under "Two failures at once". The worlds with budgets change weights.
	f.Edits = 0
	f.Network.Jitter = min(f.Network.Jitter, 80*quota.Second/1000) // in a slow network little happens to the books
	f.Network.Loss /= 8
	if r.IntN(2) == 0 {
		*f = fault.Plan{Network: f.Network, Log: f.Log, Elections: f.Elections, Partitions: f.Partitions}
	}
	for _, name := range []string{"ap", "eu", "us"}[:2+r.IntN(2)] {
		p.Regions = append(p.Regions, Region{Name: name, Weight: 1, Agents: 1 + r.IntN(2)})
	}
	return p
}

// tariff is the rules of a company.
type tariff struct {
	unit, zone string
	// hour is the time of day at which periods begin.
	hour     int
	requests int
	// name is that of the limit, and counter that of its counter. No edit brings back an earlier one.
	name, counter string
	// counters says that edits give the limit counters, and never another number.
	counters bool
	// beside adds a rate.
	beside, shadow bool
	// stranded misspells the domain, so that no rule counts the customers.
	stranded bool
}

var (
	tariffZones      = []string{"UTC", "UTC", "America/New_York", "Asia/Kolkata"}
	tariffThresholds = []int64{50, 100, 150}
)

func firstTariff(seed uint64) tariff {
	r := rand.New(rand.NewPCG(seed, 0x7a21ff))
	return tariff{
		unit: oneOf(r, "day", "week", "month", "month"), zone: oneOf(r, tariffZones...), requests: 20 + r.IntN(100),
		counters: r.IntN(2) == 0, shadow: r.IntN(6) == 0,
	}
}

// edited returns the tariff after an edit. serial is a number that no edit has had.
func (t tariff) edited(r *rand.Rand, serial int) tariff {
	if t.stranded {
		t.stranded = false
		return t
	}
	switch r.IntN(9) {
	case 0:
		t.hour = r.IntN(24)
	case 1:
		t.zone = oneOf(r, tariffZones...)
	case 2, 3:
		t.name = fmt.Sprint("plan-", serial)
		t.beside = r.IntN(2) == 0
	case 4, 5:
		if t.counters {
			t.counter = fmt.Sprint("calls-", serial)
		} else {
			t.requests = 20 + r.IntN(100)
		}
	case 6:
		t.shadow = !t.shadow
	case 7:
		t.unit = oneOf(r, "day", "week", "month")
	default:
		t.stranded = true
	}
	return t
}

func (t tariff) sources() []quota.Source {
	block := fmt.Sprintf(`algorithm: fixed_window, time_zone: %s, starts: "%02d:00", notify_at: %s`,
		t.zone, t.hour, strings.ReplaceAll(fmt.Sprint(tariffThresholds), " ", ", "))
	if t.counter != "" {
		block += ", counter: " + t.counter
	}
	limit := fmt.Sprintf("unit: %s, requests_per_unit: %d, quota: {%s}", t.unit, t.requests, block)
	limits := "rate_limit: {" + limit + "}"
	if t.name != "" {
		rate := only(t.beside, ", {name: fast, unit: second, requests_per_unit: 200}")
		limits = fmt.Sprintf("rate_limits: [{name: %s, %s}%s]", t.name, limit, rate)
	}
	text := fmt.Sprintf("{domain: %s, descriptors: [{key: customer, shadow_mode: %t, %s}]}\n",
		either(t.stranded, "frim", "firm"), t.shadow, limits)
	return []quota.Source{{Name: "firm.yaml", Text: text}}
}

// account returns the key of a customer's account.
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
