package main

import (
	"context"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeBlocks is a stub that stores nothing. The block tests use a real coordinator.
type fakeBlocks struct {
	quoratev1.UnimplementedBlocksServer
}

func (fakeBlocks) AddBlocks(context.Context, *quoratev1.AddBlocksRequest) (*quoratev1.BlocksChange, error) {
	return &quoratev1.BlocksChange{Changed: 1}, nil
}

func (fakeBlocks) RemoveBlocks(context.Context, *quoratev1.RemoveBlocksRequest) (*quoratev1.BlocksChange, error) {
	return &quoratev1.BlocksChange{Unchanged: 1}, nil
}

func (fakeBlocks) ListBlocks(context.Context, *quoratev1.ListBlocksRequest) (*quoratev1.ListBlocksResponse, error) {
	return &quoratev1.ListBlocksResponse{}, nil
}
