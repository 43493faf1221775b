// Package mutants puts known bugs into the code, one at a time. It reports which checker finds each
// of them, and how many runs that takes. So we know that the simulator finds bugs.
//
//	Mutant ──► edited copies + overlay.json ──► go build -overlay ──► hunter ──► Finding
//	                                        └─► go test -c -overlay ─► test ──┘
//
// A mutant is a list of texts that are replaced in files of this module. The source files do not
// change and need no hooks: `go build -overlay` compiles edited copies instead. If the simulator
// runs the edited code, random worlds hunt the mutant (package hunter). Otherwise, for example for
// adapters, a test does. Each finding is repeated without the edit: if the checker fails there,
// too, it has found something else. Most mutants share one build: see schema.go.
//
// The replaced text must occur exactly once in its file. A test checks this, so that mutants follow
// changes of the code.
package mutants
