package main

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeCustomers simulates conditions that are hard to produce in a real cluster: nearly exhausted capacity, a failure
// in the middle of an import, and expired events.
type fakeCustomers struct {
	quoratev1.UnimplementedCustomersServer
	quoratev1.UnimplementedPeriodsServer
}

func (fakeCustomers) RenewCustomer(
	context.Context, *quoratev1.RenewCustomerRequest,
) (*quoratev1.CustomerChange, error) {
	return &quoratev1.CustomerChange{}, nil
}

func (fakeCustomers) SetCustomer(context.Context, *quoratev1.SetCustomerRequest) (*quoratev1.CustomerChange, error) {
	return &quoratev1.CustomerChange{}, nil
}

func (fakeCustomers) GetCustomer(context.Context, *quoratev1.GetCustomerRequest) (*quoratev1.GetCustomerResponse, error) {
	return &quoratev1.GetCustomerResponse{}, nil
}

func (fakeCustomers) ListCustomers(context.Context, *quoratev1.ListCustomersRequest) (*quoratev1.ListCustomersResponse, error) {
	return &quoratev1.ListCustomersResponse{}, nil
}

func (fakeCustomers) RemoveCustomer(context.Context, *quoratev1.RemoveCustomerRequest) (*quoratev1.CustomerChange, error) {
	return &quoratev1.CustomerChange{}, nil
}

func (fakeCustomers) TopUpCustomer(context.Context, *quoratev1.TopUpCustomerRequest) (*quoratev1.CustomerChange, error) {
	return &quoratev1.CustomerChange{}, nil
}

// ImportCustomers reports capacity for two records, and fails to apply any in the domain "broken".
func (fakeCustomers) ImportCustomers(_ context.Context, q *quoratev1.ImportCustomersRequest) (*quoratev1.ImportCustomersResponse, error) {
	if q.GetDomain() == "broken" && !q.GetDryRun() {
		return nil, status.Error(codes.Internal, "the disk is full")
	}
	return &quoratev1.ImportCustomersResponse{KeyNames: []string{"user"}, Room: 2, Created: uint32(len(q.GetRows()))}, nil
}

func (fakeCustomers) ListEvents(_ context.Context, q *quoratev1.ListEventsRequest) (*quoratev1.ListEventsResponse, error) {
	if q.GetAfter() == "evt_7" {
		return &quoratev1.ListEventsResponse{NextCursor: "evt_8", Events: []*quoratev1.CustomerEvent{{Id: "evt_8", Type: "period.ended"}}}, nil
	}
	return &quoratev1.ListEventsResponse{NextCursor: "evt_7", Missed: true, More: true}, nil
}
