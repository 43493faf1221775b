package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/quorate/quorate/sim/live"
)

const (
	// monthly is the budget of each customer, and mistyped what an operator makes of it for a moment.
	monthly, mistyped = 10_000, 10
	// tellWithin bounds the story of the budget, and agreeWithin the time in which a region must know what is left.
	tellWithin, agreeWithin = time.Minute, 15 * time.Second
)

// BudgetSummary says what became of a customer's monthly budget.
type BudgetSummary struct {
	Limit int64 `json:"limit"`
	// Used is what the demo has counted as admitted.
	Used int64 `json:"used"`
	// LeftAfterWipe and LeftAfterTypo are what the region whose Redis was wiped has answered after each event.
	LeftAfterWipe int64 `json:"left_after_wipe"`
	LeftAfterTypo int64 `json:"left_after_typo"`
}

// Exact reports whether the customer had what they had not used after both events.
func (b BudgetSummary) Exact() bool {
	return b.LeftAfterWipe == b.Limit-b.Used && b.LeftAfterTypo == b.Limit-b.Used
}

func (b BudgetSummary) text() string {
	verdict := "exact"
	if !b.Exact() {
		verdict = "WRONG"
	}
	return fmt.Sprintf("%s: %d of %d a month used; %d left after a wiped Redis, %d after a typo", verdict, b.Used, b.Limit, b.LeftAfterWipe, b.LeftAfterTypo)
}

// customer is the story of a budget: it is spent in all regions, and then a Redis loses its data and the rule is mistyped.
type customer struct {
	options Options
	world   *live.World
	note    func(string)
	wiped   func(region string)
	waits   *waits
	BudgetSummary
}

// tell plays the story. It returns nil if that could not be done, and notes why.
func (c *customer) tell(ctx context.Context) *BudgetSummary {
	told, cancel := context.WithTimeout(ctx, tellWithin)
	defer cancel()
	c.Limit = monthly
	for _, step := range []func(context.Context) error{c.spend, c.wipe, c.mistype} {
		if err := step(told); err != nil {
			if ctx.Err() == nil {
				c.note("the monthly budget demo ended early: " + err.Error())
			}
			return nil
		}
	}
	return &c.BudgetSummary
}

func (c *customer) spend(ctx context.Context) error {
	const requests, cost = 40, 100
	for i := range requests {
		for admitted := false; !admitted; {
			var err error
			if admitted, _, err = c.ask(ctx, c.world.Regions()[i%3], cost); err != nil {
				return err
			}
		}
		c.Used += cost
	}
	for _, r := range c.world.Regions() { // then all is booked
		if _, err := c.left(ctx, r); err != nil {
			return err
		}
	}
	c.note(fmt.Sprintf("initech has used %d of %d a month, in all three regions", c.Used, c.Limit))
	return nil
}

func (c *customer) wipe(ctx context.Context) (err error) {
	r := c.world.Region(tokyo)
	c.wiped(tokyo)
	if r.Redis() != nil {
		err = r.ResetStore(false)
	} else { // an embedded store ends with its agent
		c.waits.collect(r.Agent(0).AdminAddr())
		r.Agent(0).Kill()
		err = r.Agent(0).Restart()
	}
	if err != nil {
		return err
	}
	c.note("the Redis of " + tokyo + " has lost all its data")
	if c.LeftAfterWipe, err = c.left(ctx, r); err == nil {
		c.note(fmt.Sprintf("%s says that initech has %d left", tokyo, c.LeftAfterWipe))
	}
	return err
}

func (c *customer) mistype(ctx context.Context) (err error) {
	if err := c.world.ApplyRules(ctx, c.options.rulesWith(mistyped)); err != nil {
		return err
	}
	c.note(fmt.Sprintf("a typo makes the monthly budget %d", mistyped))
	if err := errors.Join(pause(ctx, c.options.cycle()/20), c.world.ApplyRules(ctx, c.options.rules())); err != nil {
		return err
	}
	if c.LeftAfterTypo, err = c.left(ctx, c.world.Region(tokyo)); err == nil {
		c.note(fmt.Sprintf("the typo is rolled back, and initech has %d left", c.LeftAfterTypo))
	}
	return err
}

// left returns what a region says is left, as soon as that is what the demo has counted, or after agreeWithin.
func (c *customer) left(ctx context.Context, r *live.Region) (int64, error) {
	for end := time.Now().Add(agreeWithin); ; {
		_, left, err := c.ask(ctx, r, 0)
		if err == nil && left == c.Limit-c.Used || time.Now().After(end) {
			return left, err
		}
		if err := pause(ctx, 100*time.Millisecond); err != nil {
			return 0, err
		}
	}
}

// ask sends one request of the customer to a region.
func (c *customer) ask(ctx context.Context, r *live.Region, cost int) (admitted bool, left int64, err error) {
	body := fmt.Sprintf(`{"domain": %q, "descriptors": [{"entries": [{"key": "customer", "value": "initech"}], "hitsAddend": %d}]}`, domain, cost)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+r.Agent(0).HTTPAddr()+"/json", strings.NewReader(body))
	if err != nil {
		return false, 0, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return false, 0, err
	}
	defer resp.Body.Close()
	var answer struct {
		Statuses []struct{ LimitRemaining int64 }
	}
	if json.NewDecoder(resp.Body).Decode(&answer) != nil || len(answer.Statuses) != 1 {
		return false, 0, fmt.Errorf("%s answers %s", r.Name, resp.Status)
	}
	return resp.StatusCode == http.StatusOK, answer.Statuses[0].LimitRemaining, nil
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
