// Package rulesview formats quoratectl's output for rules: validation errors, history, and the effect of an edit.
//
// Each function ToX converts an RPC response to the type X, which is marshaled as JSON or YAML for scripts. Its Draw
// method prints the human-readable form.
package rulesview
