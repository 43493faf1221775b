package main

import (
	"net"
	"strconv"
)

// webhookSecret is "quorate-dev is for tests" in base64.
const webhookSecret = "whsec_cXVvcmF0ZS1kZXYgaXMgZm9yIHRlc3Rz"

// apiAddress returns the listen address of the HTTP API, or "" to pick a free port if the requested one is in use. Only
// the instance on the default coordinator port takes the default API port, because instances that start concurrently
// would race for it.
func (o options) apiAddress() string {
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(int(o.apiPort)))
	if o.apiPort == defaultAPIPort && o.coordinatorPort != defaultCoordinatorPort {
		return ""
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return ""
	}
	_ = l.Close() // the listener only probed the port
	return address
}
