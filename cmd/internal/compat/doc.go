// Package compat checks that the names which operators and their scripts use stay: commands, flags,
// environment variables, settings, rule keys, routes, JSON fields and metrics.
//
// Each kind has a file in lists/, with one name a line. `make compatible` finds today's names in
// the binaries and the code, and fails if one is lost or not yet recorded. `make record-names` adds
// the new ones, and never removes any.
//
// A name counts as released if any commit since the first release had it in a list. So deleting its line
// does not help: hide or deprecate the name, and keep it working.
//
// Exported Go names and protobuf messages are not here: apidiff and buf compare them.
package compat
