// Package clusterview formats quoratectl's output for regions and upgrades.
//
// Each function ToX converts an RPC response to the type X, which is marshaled as JSON or YAML for scripts. Its Draw
// method prints the human-readable form.
package clusterview
