//go:build budgets

package budgets

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func (tr *trial) nextOrder() (id string) {
	tr.locked(func() {
		tr.orders++
		id = fmt.Sprint("order-", tr.orders)
	})
	return id
}

func (tr *trial) topUp(o *org, amount int) {
	order := map[string]any{"id": tr.nextOrder(), "amount": amount}
	for range 2 { // it counts once
		tr.check(tr.change("top-up", "api", o.account(), order))
	}
	tr.locked(func() { o.bought += amount })
}

// bill is one step of the billing system.
func (tr *trial) bill(r *rand.Rand) {
	o, done := tr.pick(r)
	done()
	switch x := r.IntN(20); {
	case x < 6:
		tr.topUp(o, 1000+r.IntN(30_000))
	case x < 13 && !o.prepaid && o.renewals < budget.KeptPeriods:
		o.renewals++
		tr.check(tr.change("renew", "api", o.account(), map[string]any{"id": tr.nextOrder()}))
	case x < 16:
		tr.locked(func() { o.pro = !o.pro })
	case x < 17:
		tr.erase(o)
		tr.sign(r)
	default:
		if rows, err := tr.rows("api"); err == nil { // the coordinator can be down
			tr.check(tr.keepClosed(rows))
		}
	}
}

// erase waits for the customer's requests, but not for the settlements of their answers.
func (tr *trial) erase(o *org) {
	tr.check(harness.Retry(func() (err error) {
		tr.locked(func() {
			o.erased = true
			if o.calls > 0 {
				err = errors.New("a request does not end")
			}
		})
		return err
	}))
	tr.check(tr.change("erase", "api", entries{"org": o.name}, map[string]any{"force": true}))
}

// edit renames the counter, the plan or the cap of a key.
func (tr *trial) edit(r *rand.Rand) {
	next := tr.tariff
	name := tr.nextOrder()
	switch r.IntN(3) {
	case 0:
		next.was = ", was: " + next.counter
		next.counter = name
	case 1:
		next.free = name
	default:
		next.cap = "name: " + name + ", "
	}
	_, _, err := tr.ctl("rules", "apply", "--yes", tr.firm.document(next.rules()))
	tr.check(err)
	tr.locked(func() { tr.tariff = next })
}

// fail plays one failure from its begin to its end. Agents are killed only in the regions whose Redis never stalls:
// the manual permits losses otherwise.
func (tr *trial) fail(r *rand.Rand) {
	lasts := time.Duration(300+r.IntN(5000)) * time.Millisecond
	distant := []string{"ap", "eu"}[r.IntN(2)]
	switch r.IntN(6) {
	case 0:
		tr.Coordinators[0].Kill(tr.t)
		time.Sleep(lasts / 2)
		tr.Coordinators[0].Start(tr.t)
	case 1:
		defer tr.drain(distant + "-1")()
		tr.processes[distant+"-1"].Kill(tr.t)
		tr.processes[distant+"-1"].Start(tr.t)
	case 2:
		tr.links[distant].Cut()
		time.Sleep(2 * lasts)
		tr.links[distant].Heal()
	case 3:
		name := fmt.Sprint("us-", 1+r.IntN(2))
		defer tr.drain(name)()
		tr.doomed.Store(tr.agent(name))
		tr.check(tr.stores["us"].Pause())
		tr.deferring.Store(tr.agent(name))
		time.Sleep(lasts)
		tr.processes[name].Stop(tr.t)
		tr.deferring.Store(nil)
		tr.check(tr.stores["us"].Resume())
		tr.doomed.Store(nil)
		tr.processes[name].Start(tr.t)
	default:
		tr.check(tr.stores["us"].Pause())
		time.Sleep(lasts)
		tr.check(tr.stores["us"].Resume())
	}
	tr.awaitRules(tr.t)
}

// keepClosed checks that no closed period has changed.
func (tr *trial) keepClosed(rows []exportRow) error {
	for _, r := range rows {
		name, text := nameOf(r.Keys)+" "+r.Period.Start, fmt.Sprintf("%+v", r.Period)
		if was, seen := tr.closed[name]; r.Closed && seen && was != text {
			return fmt.Errorf("the closed period of %s was %s, and is %s", name, was, text)
		}
		if r.Closed {
			tr.closed[name] = text
		}
	}
	return nil
}

// audit compares the export and the balances with the trial's own books.
func (tr *trial) audit() error {
	rows, err := tr.rows("api")
	var records struct {
		Customers []struct {
			Keys    entries
			Balance float64
		}
	}
	errs := []error{err, tr.keepClosed(rows), tr.callAPI(&records, "/v1/customers?domain=api&page_size=1000", "")}
	charged, paid, balances := map[string]int{}, map[string]int{}, map[string]int{}
	for _, r := range rows {
		net, fromBalance := r.net()
		charged[nameOf(r.Keys)] += net
		paid[r.Keys["org"]] += fromBalance
	}
	for _, c := range records.Customers {
		balances[c.Keys["org"]] += int(c.Balance)
	}
	tr.accounts = 0
	tr.exact = 0
	for _, o := range tr.orgs {
		if _, has := paid[o.name]; has && o.erased {
			errs = append(errs, fmt.Errorf("%s is erased, and in the export", o.name))
		}
		if o.erased {
			continue
		}
		if left := o.bought - paid[o.name]; balances[o.name] != left {
			errs = append(errs, fmt.Errorf("%s has a balance of %d, want %d", o.name, balances[o.name], left))
		}
		for name, most := range o.most {
			tr.accounts++
			if o.least[name] == most {
				tr.exact++
			}
			if have := charged[name]; have < o.least[name] || have > most {
				errs = append(errs, fmt.Errorf("%s is charged %d, want %d to %d", name, have, o.least[name], most))
			}
		}
	}
	return errors.Join(errs...)
}
