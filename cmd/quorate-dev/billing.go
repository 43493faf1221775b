package main

import (
	"net"
	"strconv"
)

// webhookSecret is "quorate-dev is for tests" in base64.
const webhookSecret = "whsec_cXVvcmF0ZS1kZXYgaXMgZm9yIHRlc3Rz"

// apiAddress returns the address of the HTTP API. It is empty, for a free port, if the wanted one is in use. Only the quorate-dev with
// the default port of the coordinator takes that of the API, because others may start at the same moment.
func (o options) apiAddress() string {
	address := net.JoinHostPort("127.0.0.1", strconv.Itoa(int(o.apiPort)))
	if o.apiPort == defaultAPIPort && o.coordinatorPort != defaultCoordinatorPort {
		return ""
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return ""
	}
	_ = l.Close() // nobody has used it
	return address
}
