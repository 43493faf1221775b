// Package clients has the thin clients for Python and Node, and the tests of these and of regional/client.
//
// `make test-clients` builds each client as a package, and installs it into an empty project with a
// program of testdata. That program passes calls on to its client and serves routes behind its
// middleware, so that one set of cases tests all languages against real agents.
package clients
