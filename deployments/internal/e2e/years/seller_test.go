//go:build years && linux && amd64

package years

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const shop = "shop"

// meteredPlan is that of the customers who reserve. They never reach its limit.
const meteredPlan = `{key: org, rate_limits: [
  {name: plan, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: local_first}},
  {name: billed, unit: month, quota: {meter: true, counts: final}}]}`

// seller sells plans of every calendar, strict and local-first, in the domain shop.
type seller struct {
	*cluster
	customers []*customer
	webhook   *receiver
	// exported has the last amounts that the export has shown for each period, since it keeps only a few.
	exported map[invoice]amounts
	// excused matches the only warnings that the export may have. It is nil until an incident causes some.
	excused *regexp.Regexp
}

// startSeller signs up the customers, and trades for the first day.
func startSeller(t *testing.T, start time.Time) *seller {
	s := &seller{webhook: newReceiver(t), exported: map[invoice]amounts{}}
	s.cluster = startCluster(t, start, s.webhook.url)
	descriptors := []string{meteredPlan}
	for _, anchor := range utcMonths.anchors {
		s.add("org", customer{calendar: utcMonths, anchor: anchor, reserves: true})
	}
	for _, enforcement := range []string{"strict", "local_first"} {
		descriptors = append(descriptors, s.addPlans(enforcement)...)
	}
	s.apply(shop, descriptors...)
	for _, u := range s.customers {
		if u.anchor != "" {
			s.change("set", u.account, object{"anchor": u.anchor})
		}
		if u.limit != 0 && u.limit != planLimit {
			s.change("set", u.account, object{"limit": u.limit})
		}
	}
	s.trade()
	return s
}

// addPlans adds customers, and returns the descriptors of their plans.
func (s *seller) addPlans(enforcement string) (descriptors []string) {
	key := "prepaid_" + enforcement
	descriptors = append(descriptors,
		fmt.Sprintf("{key: %s, rate_limit: {quota: {prepaid: true, enforcement: %s}}}", key, enforcement))
	pauses := []time.Duration{0, 40 * day, 400 * day}
	for _, pause := range pauses {
		s.add(key, customer{calendar: utcMonths, buys: true, pause: pause})
	}
	for _, c := range calendars {
		key := c.name + "_" + enforcement
		descriptors = append(descriptors, plan(key, c.unit, enforcement, "time_zone: "+c.zone.String(), "notify_at: 100%"))
		s.add(key, customer{calendar: c, limit: 3000})
		for _, pause := range pauses {
			s.add(key, customer{calendar: c, limit: planLimit, pause: pause})
			s.add(key, customer{calendar: c, limit: 400, pause: pause, buys: true})
		}
		for i, anchor := range c.anchors {
			s.add(key, customer{calendar: c, limit: planLimit, anchor: anchor, buys: i%2 == 1})
		}
	}
	return descriptors
}

func (s *seller) add(key string, u customer) {
	u.account = account{shop, key, fmt.Sprint("c", len(s.customers))}
	u.strict = strings.HasSuffix(key, "_strict")
	u.random = rand.New(rand.NewPCG(*seed, uint64(len(s.customers))))
	u.periods = map[span]amounts{}
	u.unsettled = map[string]string{}
	s.customers = append(s.customers, &u)
}

// trade lets the customers who are due top up and spend, and then audits the books.
func (s *seller) trade() {
	due := slices.DeleteFunc(slices.Clone(s.customers), func(u *customer) bool {
		return s.now().Before(u.nextVisit) || u.strict && s.away != "" // an absent region keeps its allowances
	})
	for _, u := range due {
		if u.buys && u.balance < 200 {
			s.topUp(u.account, 900)
			u.balance += 900
		}
	}
	s.propagate()
	regions := slices.DeleteFunc(slices.Clone(regionNames), func(name string) bool { return name == s.away })
	var visits sync.WaitGroup
	for some := range slices.Chunk(due, 6) {
		visits.Go(func() {
			for _, u := range some {
				u.visit(s.cluster, regions)
			}
		})
	}
	visits.Wait()
	s.audit()
}
