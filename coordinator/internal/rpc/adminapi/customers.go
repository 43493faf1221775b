package adminapi

import (
	"context"
	"errors"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

// customersService forwards customer RPCs to package billing.
type customersService struct {
	v1.UnimplementedCustomersServer
	v1.UnimplementedAccountsServer
	v1.UnimplementedPeriodsServer
	*Service
}

// callBilling calls a method of package billing, and converts its error to a gRPC status.
func callBilling[Q, A any](
	ctx context.Context, s customersService, call func(context.Context, Q) (*A, error), q Q,
) (*A, error) {
	a, err := call(ctx, q)
	if err != nil {
		return nil, rpc.ToStatus(s.node, err)
	}
	return a, nil
}

func (s customersService) SetCustomer(ctx context.Context, q *v1.SetCustomerRequest) (*v1.CustomerChange, error) {
	return callBilling(ctx, s, s.billing.SetCustomer, q)
}

func (s customersService) GetCustomer(ctx context.Context, q *v1.GetCustomerRequest) (*v1.GetCustomerResponse, error) {
	return callBilling(ctx, s, s.billing.GetCustomer, q)
}

func (s customersService) ListCustomers(
	ctx context.Context, q *v1.ListCustomersRequest,
) (*v1.ListCustomersResponse, error) {
	return callBilling(ctx, s, s.billing.ListCustomers, q)
}

func (s customersService) RemoveCustomer(ctx context.Context, q *v1.RemoveCustomerRequest) (*v1.CustomerChange, error) {
	return callBilling(ctx, s, s.billing.RemoveCustomer, q)
}

func (s customersService) TopUpCustomer(ctx context.Context, q *v1.TopUpCustomerRequest) (*v1.CustomerChange, error) {
	return callBilling(ctx, s, s.billing.TopUpCustomer, q)
}

func (s customersService) ImportCustomers(
	ctx context.Context, q *v1.ImportCustomersRequest,
) (*v1.ImportCustomersResponse, error) {
	return callBilling(ctx, s, s.billing.ImportCustomers, q)
}

func (s customersService) ExportUsage(ctx context.Context, q *v1.ExportUsageRequest) (*v1.ExportUsageResponse, error) {
	return callBilling(ctx, s, s.billing.ExportUsage, q)
}

func (s customersService) ListEvents(ctx context.Context, q *v1.ListEventsRequest) (*v1.ListEventsResponse, error) {
	return callBilling(ctx, s, s.billing.ListEvents, q)
}

func (s customersService) ListUsage(ctx context.Context, q *v1.ListUsageRequest) (*v1.ListUsageResponse, error) {
	return callBilling(ctx, s, s.billing.ListUsage, q)
}

func (s customersService) RenewCustomer(ctx context.Context, q *v1.RenewCustomerRequest) (*v1.CustomerChange, error) {
	return callBilling(ctx, s, s.billing.RenewCustomer, q)
}

// billingLeader implements billing.Leader.
type billingLeader struct{ *Service }

func billingView(v rpc.View) billing.View {
	return billing.View{Ledger: v.Ledger, Budgets: v.Budgets, Now: v.Now}
}

// Read waits until the last rule edit has been applied to all accounts, because until then a customer's key may not map
// to its account.
func (l billingLeader) Read(ctx context.Context, read func(billing.View)) error {
	for {
		behind := false
		err := l.node.Read(ctx, func(v rpc.View) {
			behind = v.Ledger.BooksAreBehind()
			if !behind {
				read(billingView(v))
			}
		})
		if !behind || err != nil {
			return err
		}
		if err := l.Peek(func(billing.View) {}); err != nil { // Peek blocks until they have caught up
			return err
		}
	}
}

func (l billingLeader) Peek(read func(billing.View)) error {
	if l.cfg.Books == nil {
		return ledger.ErrNeedsUpgrade
	}
	return l.cfg.Books.Peek(func(v rpc.View) { read(billingView(v)) })
}

func (l billingLeader) Now(ctx context.Context) (quota.Micros, error) { return l.cfg.Clock.Now(ctx) }

func (l billingLeader) Amend(ctx context.Context, m *budget.Amendment) error {
	return l.cfg.Books.Amend(ctx, m)
}

func (l billingLeader) EditLimits(ctx context.Context, edit func(*ledger.Config) ledger.SetLimits) error {
	done, err := l.node.Turn(ctx)
	defer done()
	for retry := err == nil; retry; retry = errors.Is(err, ledger.ErrVersion) {
		var c ledger.Config
		if err := l.node.Read(ctx, func(v rpc.View) { c = *v.Ledger.Current() }); err != nil {
			return err
		}
		op := edit(&c)
		op.Config = c.Version
		err = l.node.Edit(ctx, op, func(rpc.View, ledger.Result) {})
	}
	return err
}

func (l billingLeader) Flush(ctx context.Context, lines usage.Set) error { return l.flush(ctx, lines) }

func (l billingLeader) Announce(ctx context.Context, lines usage.Set) { l.announce(ctx, lines) }

func (l billingLeader) Who(ctx context.Context) string {
	who, proven := l.who(ctx)
	if !proven {
		who += billing.NotProven
	}
	return who
}

func (l billingLeader) Origin(ctx context.Context, reason string) (ledger.Origin, error) {
	return l.origin(ctx, "", reason)
}

func (l billingLeader) Log(ctx context.Context, what, result string, err error) {
	l.LogCall(ctx, what, result, rpc.ToStatus(l.node, err))
}
