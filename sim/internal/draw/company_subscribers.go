package draw

// Subscribers gives a company customers with two products, a yearly budget, a spending cap and a meter for each API
// key, which share a billing date.
var Subscribers = add(Feature{Name: "customers with several accounts", OneIn: 4, Needs: all(Company)})
