package uplink

import (
	"time"

	"google.golang.org/grpc"
)

// connection is a gRPC connection to one coordinator node.
type connection struct {
	*grpc.ClientConn
	dialed time.Time
}

// spares are the connections to nodes that are up but do not serve yet, by endpoint. They stay open until a leader
// answers: during an election, asking again then costs one round trip, and not the four of a new connection with TLS.
type spares map[string]connection

// take removes and returns the connection to an endpoint. It drops one that is older than maxAge, because the
// endpoint's name may resolve to another node by now.
func (s spares) take(endpoint string, maxAge time.Duration) (connection, bool) {
	c, ok := s[endpoint]
	delete(s, endpoint)
	if ok && time.Since(c.dialed) > maxAge {
		_ = c.Close() // nothing uses it
		return connection{}, false
	}
	return c, ok
}

func (s spares) closeAll() {
	for _, c := range s {
		_ = c.Close() // nothing uses it
	}
	clear(s)
}
