package fasttime

import (
	"context"
	"fmt"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

// soon is how far ahead a period or a temporary limit ends, if the step waits for that.
const soon = 4 * time.Second

// change takes a step of a seller or an operator.
func (c *customer) change(step budgetmodel.Step) error {
	if !c.account.Allows(step) {
		return nil
	}
	if err := c.changeKey(c.shop.t.Context(), step); err != nil {
		return fmt.Errorf("%w: %s: %v", errCall, step.Op, err)
	}
	c.account.Change(step)
	return nil
}

func (c *customer) changeKey(ctx context.Context, step budgetmodel.Step) (err error) {
	blocked := []*quoratev1.BlockKey{{Entries: []*quoratev1.Entry{{Key: "org", Value: c.org()}}}}
	switch step.Op {
	case budgetmodel.SetTemporary:
		err = c.setTemporary(ctx, step.N, time.Hour)
	case budgetmodel.LetExpire:
		err = c.setTemporary(ctx, step.N, soon)
		time.Sleep(soon + time.Second)
	case budgetmodel.EndTemporary:
		c.noteLimits("rm", "")
		_, err = c.shop.admin.RemoveLimit(ctx, &quoratev1.RemoveLimitRequest{Key: c.keyName()})
	case budgetmodel.Reset:
		c.noteLimits("reset", "")
		_, err = c.shop.admin.ResetLimit(ctx, &quoratev1.ResetLimitRequest{Key: c.keyName()})
	case budgetmodel.Block:
		c.noteCtl("block", "--reason abuse")
		_, err = c.shop.blocks.AddBlocks(ctx, &quoratev1.AddBlocksRequest{Domain: c.Domain, Keys: blocked, Reason: "abuse"})
	case budgetmodel.Unblock:
		c.noteCtl("unblock", "")
		_, err = c.shop.blocks.RemoveBlocks(ctx, &quoratev1.RemoveBlocksRequest{Domain: c.Domain, Keys: blocked})
	case budgetmodel.Erase:
		c.noteCtl("customers erase", "--yes --force")
		req := &quoratev1.EraseCustomerRequest{Domain: c.Domain, Keys: c.keys(), Force: true}
		_, err = c.shop.erasures.EraseCustomer(ctx, req)
	default:
		err = c.changeRecord(ctx, step)
	}
	return err
}

func (c *customer) changeRecord(ctx context.Context, step budgetmodel.Step) (err error) {
	id := fmt.Sprint("order-", step.Round)
	switch step.Op {
	case budgetmodel.SetLimit:
		err = c.set(ctx, fmt.Sprint("--limit ", step.N), &quoratev1.SetCustomerRequest{Limit: new(uint32(step.N))})
	case budgetmodel.ClearLimit:
		err = c.set(ctx, "--limit rule", &quoratev1.SetCustomerRequest{ClearLimit: true})
	case budgetmodel.MoveAnchor:
		err = c.setAnchor(ctx, time.Duration(step.N)*24*time.Hour)
	case budgetmodel.EndPeriod:
		err = c.setAnchor(ctx, soon)
		time.Sleep(soon)
	case budgetmodel.ImportLimit:
		err = c.importRow(ctx, "limit", step.N, &quoratev1.CustomerRow{Limit: new(uint32(step.N))})
	case budgetmodel.ImportBalance:
		err = c.importRow(ctx, "balance", step.N, &quoratev1.CustomerRow{Balance: new(float64(step.N))})
	case budgetmodel.ImportUsed:
		used := c.account.ImportedUsage(step)
		err = c.importRow(ctx, "used", used, &quoratev1.CustomerRow{Used: new(float64(used))})
	case budgetmodel.TopUp:
		c.noteCtl("customers top-up", fmt.Sprintf("--id %s -- %d", id, step.N))
		_, err = c.shop.records.TopUpCustomer(ctx,
			&quoratev1.TopUpCustomerRequest{Domain: c.Domain, Keys: c.keys(), Amount: step.N, Id: id})
	case budgetmodel.Renew:
		err = c.renew(ctx, id, step.N)
	case budgetmodel.RemoveRecord:
		c.noteCtl("customers rm", "--force")
		_, err = c.shop.records.RemoveCustomer(ctx,
			&quoratev1.RemoveCustomerRequest{Domain: c.Domain, Keys: c.keys(), Force: true})
	default:
		err = fmt.Errorf("%q is not a step of a customer", step.Op)
	}
	return err
}

func (c *customer) set(ctx context.Context, flags string, req *quoratev1.SetCustomerRequest) error {
	c.noteCtl("customers set", flags)
	req.Domain = c.Domain
	req.Keys = c.keys()
	_, err := c.shop.records.SetCustomer(ctx, req)
	return err
}

func (c *customer) setAnchor(ctx context.Context, ahead time.Duration) error {
	anchor := time.Now().Add(ahead).UTC().Truncate(time.Second)
	flags := fmt.Sprintf("--anchor $(date -u -d '%.0f seconds' +%%FT%%TZ)", ahead.Seconds())
	err := c.set(ctx, flags, &quoratev1.SetCustomerRequest{Anchor: new(anchor.Format(time.RFC3339))})
	if err == nil && time.Now().After(anchor) {
		return fmt.Errorf("the call took until after the anchor, which was %v ahead", ahead)
	}
	return err
}

func (c *customer) importRow(ctx context.Context, column string, value int64, row *quoratev1.CustomerRow) error {
	c.note(`printf 'org,%s\n%d,%d\n' >row.csv; quoratectl customers import --domain %s row.csv`,
		column, c.ID, value, c.Domain)
	row.Keys = c.keys()
	_, err := c.shop.records.ImportCustomers(ctx,
		&quoratev1.ImportCustomersRequest{Domain: c.Domain, Rows: []*quoratev1.CustomerRow{row}})
	return err
}

func (c *customer) renew(ctx context.Context, id string, limit int64) error {
	req := &quoratev1.RenewCustomerRequest{Domain: c.Domain, Keys: c.keys(), Id: id}
	flags := "--id " + id
	if limit > 0 {
		req.Limit = new(uint32(limit))
		flags += fmt.Sprint(" --limit ", limit)
	}
	c.noteCtl("customers renew", flags)
	_, err := c.shop.periods.RenewCustomer(ctx, req)
	return err
}

func (c *customer) setTemporary(ctx context.Context, requests int64, lasts time.Duration) error {
	limit := fmt.Sprintf("%d/%s", requests, c.rule.Unit())
	seconds := int64(lasts.Seconds())
	c.noteLimits("set", fmt.Sprintf("%s --for %ds", limit, seconds))
	_, err := c.shop.admin.SetLimit(ctx, &quoratev1.SetLimitRequest{Key: c.keyName(), Limit: limit, ForS: seconds})
	return err
}

// keys names the customer's record, which belongs to no plan.
func (c *customer) keys() map[string]string { return map[string]string{"org": c.org()} }

// keyName names the budget of the customer's present plan.
func (c *customer) keyName() *quoratev1.KeyName {
	name := &quoratev1.KeyName{Domain: c.Domain, LimitName: c.rule.Name()}
	if c.rule.Plans {
		name.Entries = append(name.Entries, &quoratev1.Entry{Key: "plan", Value: c.account.Plan()})
	}
	name.Entries = append(name.Entries, &quoratev1.Entry{Key: "org", Value: c.org()})
	return name
}

func (c *customer) noteCtl(verb, args string) {
	c.note("quoratectl %s --domain %s org=%d %s", verb, c.Domain, c.ID, args)
}

func (c *customer) noteLimits(verb, args string) {
	if c.rule.Plans {
		args = "plan=" + c.account.Plan() + " " + args
	}
	if c.rule.Name() != "" {
		args += " --limit " + c.rule.Name()
	}
	c.noteCtl("limits "+verb, args)
}
