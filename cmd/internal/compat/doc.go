// Package compat checks the backward compatibility of the names that operators and their scripts rely on: commands,
// flags, environment variables, settings, rule keys, routes, JSON fields and metrics.
//
// Each kind has a file in lists/, with one name per line. `make compatible` extracts the current names from the
// binaries and the source, and fails if one was removed or is not recorded yet. `make record-names` adds new names, and
// never removes any.
//
// A name counts as released if any commit since the first release listed it, so deleting its line does not help. Hide
// or deprecate the name instead, and keep it working.
//
// Exported Go names and protobuf messages are checked separately, by apidiff and buf.
package compat
