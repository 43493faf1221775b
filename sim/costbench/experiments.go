package main

import "context"

// figure is one measured value. Its name includes the unit.
type figure struct {
	Name  string
	Value float64
}

type experiment struct {
	name string
	run  func(context.Context, options) ([]figure, error)
	// once says that it is not repeated, because it is long or does not depend on the machine's speed.
	once bool
}

var experiments = []experiment{
	{name: "edit", run: measureEdit},
	{name: "edit-tenfold", run: measureTenfoldEdit, once: true},
	{name: "heap", run: measureHeap, once: true},
	{name: "traffic", run: measureTraffic, once: true},
	{name: "books-records", run: measureRecords},
	{name: "books-accounts", run: measureAccounts},
	{name: "books-snapshot", run: measureSnapshot},
	{name: "books-upkeep", run: measureUpkeep},
	{name: "leases", run: measureLeases},
}
