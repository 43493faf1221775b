package fasttime

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

const (
	// patience is how often a customer asks for what a strict budget has left, once a second.
	patience = 10
	// greedyRequests is how many requests a greedy customer sends to each region.
	greedyRequests = 4
	// longestCheck is more than a check waits for the coordinators.
	longestCheck = time.Second
)

// customer plays one history, and compares each answer with the model.
type customer struct {
	budgetmodel.Customer
	shop    *shop
	rule    *budgetmodel.Rule
	account *budgetmodel.Account
	// accountAt is the time up to which the account has been advanced.
	accountAt time.Time
	hasAsked  atomic.Bool
	open      *openReservation
	// err is the first finding, which ends the history.
	err error
}

type openReservation struct {
	id, region string
	estimate   int64
	at         time.Time
}

func newCustomer(s *shop, who budgetmodel.Customer) *customer {
	rule := s.rules[who.Domain]
	return &customer{Customer: who, shop: s, rule: rule, account: budgetmodel.NewAccount(rule), accountAt: time.Now()}
}

func (c *customer) catchUp() {
	c.account.Pass(time.Since(c.accountAt))
	c.accountAt = time.Now()
}

func (c *customer) play(steps []budgetmodel.Step) {
	for _, step := range steps {
		if c.err != nil {
			return
		}
		c.catchUp()
		c.err = c.take(step)
		c.catchUp()
	}
}

func (c *customer) take(step budgetmodel.Step) error {
	region := c.shop.regionOf(step)
	switch step.Op {
	case budgetmodel.Use, budgetmodel.Reserve:
		return c.spend(region, step.N, step.Op == budgetmodel.Reserve)
	case budgetmodel.Settle:
		return c.settle(step.N)
	case budgetmodel.Exceed:
		return c.exceed(region)
	case budgetmodel.Grab:
		return c.grab(step.N)
	case budgetmodel.FirstHits:
		return c.firstHits()
	case budgetmodel.SwitchPlan:
		return c.switchPlan(region)
	case budgetmodel.Overrun:
		return c.overrun(region, step.N)
	default:
		return c.change(step)
	}
}

// spend asks for a percentage of what is left. A local-first budget must admit it at once.
func (c *customer) spend(region string, percent int64, reserve bool) error {
	left := c.account.Left()
	if left == 0 {
		return nil
	}
	hits := max(1, left*percent/100)
	for attempt := 1; ; attempt++ {
		answer, err := c.check(region, hits, reserve)
		switch {
		case err != nil:
			return err
		case answer.admitted && reserve:
			c.account.Reserve(region, hits)
			c.open = &openReservation{answer.Reservation, region, hits, time.Now()}
			return nil
		case answer.admitted:
			c.account.Use(region, hits)
			return nil
		case c.rule.LocalFirst || attempt == patience:
			return fmt.Errorf("%w: %s denies %d of %d", errDenied, region, hits, left)
		}
		time.Sleep(time.Second)
	}
}

func (c *customer) settle(percent int64) error {
	r := c.open
	if r == nil || !slices.Contains(c.shop.live, r.region) || c.account.IsReservationStranded() {
		return nil
	}
	c.open = nil
	if c.account.RefundDependsOnReport() {
		time.Sleep(time.Until(r.at.Add(deliveryTime)))
		c.catchUp()
	}
	actual := r.estimate * percent / 100
	code, answer, err := c.post(r.region, "/v1/settle", fmt.Sprintf(`{"reservation":%q,"actual":%d}`, r.id, actual))
	c.note(`curl "$%s/v1/settle" -d "reservation=$r%d" -d actual=%d`, r.region, c.ID, actual)
	if err != nil || code != http.StatusOK {
		return fmt.Errorf("%w: settle: %d %s %v", errCall, code, answer, err)
	}
	c.account.Settle(actual)
	return nil
}

func (c *customer) exceed(region string) error {
	hits := c.account.Most(region, longestCheck) + 1
	answer, err := c.check(region, hits, false)
	if answer.admitted {
		return fmt.Errorf("%w: %s admits %d of %d", errOvershoot, region, hits, c.account.Left())
	}
	return err
}

// grab is greedy in all regions at once. Each region of a local-first budget may admit all that is left.
func (c *customer) grab(divisor int64) error {
	regions := c.shop.live
	most := make([]int64, len(regions))
	admitted := make([]int64, len(regions))
	errs := make([]error, len(regions))
	var wg sync.WaitGroup
	for i, region := range regions {
		most[i] = c.account.Most(region, greedyRequests*longestCheck)
		wg.Go(func() { admitted[i], errs[i] = c.grabIn(region, most[i]/divisor) })
	}
	wg.Wait()

	left := c.account.Left()
	var total int64
	for i, region := range regions {
		total += admitted[i]
		if admitted[i] > most[i] || !c.rule.LocalFirst && total > most[i] {
			return fmt.Errorf("%w: %v admit %v of %d", errOvershoot, regions, admitted, left)
		}
		if admitted[i] > 0 {
			c.account.Use(region, admitted[i])
		}
	}
	return cmp.Or(errs...)
}

// grabIn asks for just over an amount, and halves that after each denial.
func (c *customer) grabIn(region string, amount int64) (admitted int64, err error) {
	for range greedyRequests {
		answer, err := c.check(region, amount+1, false)
		switch {
		case err != nil:
			return admitted, err
		case answer.admitted:
			admitted += amount + 1
		case amount == 0:
			return admitted, nil
		default:
			amount /= 2
		}
	}
	return admitted, nil
}

// firstHits expects each region to hold a part of an untouched budget, so that it needs no coordinator.
func (c *customer) firstHits() error {
	const enoughForAll = 50
	_, used := c.account.Used()
	if c.hasAsked.Load() || used > 0 || c.account.LeftOnSmallestPlan() < enoughForAll {
		return nil
	}
	for _, region := range c.shop.live {
		answer, err := c.check(region, 1, false)
		if err != nil {
			return err
		}
		if !answer.admitted {
			return fmt.Errorf("%w: %s denies its first hit of %d", errDenied, region, c.account.Left())
		}
		c.account.Use(region, 1)
	}
	return nil
}

// switchPlan sends the first request of the other plan. After a downgrade of a strict budget, that may still pass on
// the allowance of the larger plan (docs/reference/billing.md#plans).
func (c *customer) switchPlan(region string) error {
	c.account.SwitchPlan()
	switch {
	case c.account.IsSuspended(): // such a request reaches no counter, so the plan stays
		defer c.account.SwitchPlan()
		return c.exceed(region)
	case c.account.Left() > 0:
		return c.spend(region, 0, false)
	case c.rule.LocalFirst:
		return c.exceed(region)
	}
	answer, err := c.check(region, 1, false)
	if answer.admitted {
		c.account.Use(region, 1)
	}
	return err
}

type checkAnswer struct {
	admitted            bool
	Reservation, Reason string
}

func (c *customer) check(region string, hits int64, reserve bool) (answer checkAnswer, err error) {
	c.hasAsked.Store(true)
	descriptor := fmt.Sprintf(`"org":%q`, c.org())
	if c.rule.Plans {
		descriptor = fmt.Sprintf(`"plan":%q,%s`, c.account.Plan(), descriptor)
	}
	body := fmt.Sprintf(`{"domain":%q,"descriptors":[{%s}],"hits":%d,"reserve":%t}`, c.Domain, descriptor, hits, reserve)
	code, text, err := c.post(region, "/v1/check", body)
	if err == nil {
		err = json.Unmarshal(text, &answer)
	}
	curl := fmt.Sprintf(`curl "$%s/v1/check" --json '%s'`, region, body)
	if reserve {
		curl = fmt.Sprintf("r%d=$(%s | jq -r .reservation)", c.ID, curl)
	}
	c.note("%s # %d %s", curl, code, answer.Reason)
	if err != nil || code != http.StatusOK && code != http.StatusTooManyRequests {
		return answer, fmt.Errorf("%w: check: %d %s %v", errCall, code, text, err)
	}
	answer.admitted = code == http.StatusOK
	return answer, nil
}

func (c *customer) post(region, route, body string) (code int, answer []byte, err error) {
	agents := c.shop.regions[region].agents
	return c.shop.postTo(agents[c.ID%len(agents)], route, body)
}

func (c *customer) org() string { return strconv.Itoa(c.ID) }

func (c *customer) note(format string, args ...any) { c.shop.commands.add(c.Customer, format, args...) }
