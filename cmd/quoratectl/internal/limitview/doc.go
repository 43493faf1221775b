// Package limitview formats quoratectl's output for individual keys: leases, temporary limits, blocks, `explain` and
// `top`.
//
// Each function ToX converts an RPC response to the type X, which is marshaled as JSON or YAML for scripts. Its Draw
// method prints the human-readable form.
package limitview
