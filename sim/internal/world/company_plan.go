package world

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/draw"
)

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
		unit: draw.OneOf(r, "day", "week", "month", "month"), zone: draw.OneOf(r, tariffZones...), requests: 20 + r.IntN(100),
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
		t.zone = draw.OneOf(r, tariffZones...)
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
		t.unit = draw.OneOf(r, "day", "week", "month")
	default:
		t.stranded = true
	}
	return t
}

// tariffFile is the name of a company's document.
const tariffFile = "firm.yaml"

// withTariff returns documents with that of a tariff, in place of any that they have.
func withTariff(sources []quota.Source, t tariff) []quota.Source {
	others := slices.DeleteFunc(slices.Clone(sources), func(s quota.Source) bool { return s.Name == tariffFile })
	return append(others, quota.Source{Name: tariffFile, Text: t.text()})
}

func isOfCompany(k quota.Key) bool { return strings.HasPrefix(string(k), "firm|") }

func (t tariff) text() string {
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
	return fmt.Sprintf("{domain: %s, descriptors: [{key: customer, shadow_mode: %t, %s}]}\n",
		either(t.stranded, "frim", "firm"), t.shadow, limits)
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
