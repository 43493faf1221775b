// Package limitview has what quoratectl prints of single keys: leases, temporary limits, blocks, `explain` and `top`.
//
// A function ToX turns an answer of the cluster into the type X. Its JSON and YAML are for scripts, and its method Draw
// prints it for people.
package limitview
