package main

import (
	"context"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeErasures is a stub that never finds anything to erase.
type fakeErasures struct {
	quoratev1.UnimplementedErasuresServer
}

func (fakeErasures) EraseCustomer(
	context.Context, *quoratev1.EraseCustomerRequest,
) (*quoratev1.EraseCustomerResponse, error) {
	return &quoratev1.EraseCustomerResponse{}, nil
}
