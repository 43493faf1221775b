package xds

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/url"
	"strings"
)

// Scheme begins the URL of a management server.
const Scheme = "xds://"

// DefaultNode is the node for which Envoy Gateway has the rules.
const DefaultNode = "envoy-ratelimit"

// Server is a management server.
type Server struct {
	Address string // HOST:PORT
	Node    string // the id of the node whose rules it sends
	// Certs is a directory with tls.crt, tls.key and ca.crt, "" for a connection without TLS.
	Certs string
	// Name is the name that the server's certificate must have, "" for the host of Address.
	Name string
	// TLS makes the configuration of the next connection. It is nil without TLS.
	TLS func() *tls.Config

	policy policy
	// doubts receives when the connection must be confirmed: see state.isUnconfirmed. New sets it.
	doubts chan struct{}
}

// ParseServer reads the URL of a server: xds://HOST:PORT?certs=DIR&server_name=NAME&node=ID. It sets all fields but TLS.
// The parameters algorithm, costs, enforcement, on_disconnect and on_store_failure are those of `quota`, for all its
// limits. hash_value is that of its descriptors, in place of the default, unless they count IP addresses.
// quota_groups is that of its documents.
func ParseServer(text string) (Server, error) {
	bad := func(why string) (Server, error) {
		return Server{}, fmt.Errorf("%q %s; use xds://HOST:PORT, or xds://HOST:PORT?certs=DIR for TLS", text, why)
	}
	u, err := url.Parse(text)
	if err != nil || !strings.HasPrefix(text, Scheme) {
		return bad("is not an xDS server URL")
	}
	if host, port, err := net.SplitHostPort(u.Host); err != nil || host == "" || port == "" {
		return bad("has no host and port")
	}
	if strings.Trim(u.Path, "/") != "" || u.User != nil || u.Fragment != "" {
		return bad("has more than a host and a port")
	}
	s := Server{Address: u.Host, Node: DefaultNode}
	for key, values := range u.Query() {
		switch {
		case len(values) > 1 || values[0] == "":
			return bad("needs one value for " + key)
		case key == "certs":
			s.Certs = values[0]
		case key == "node":
			s.Node = values[0]
		case key == "server_name":
			s.Name = values[0]
		case (key == "hash_value" || key == "quota_groups") && values[0] != "true" && values[0] != "false":
			return Server{}, fmt.Errorf("%q: %s must be true or false, not %q", text, key, values[0])
		case key == "hash_value":
			s.policy.hashValue = values[0]
		case key == "quota_groups":
			s.policy.isUngrouped = values[0] == "false"
		case s.policy.field(key) != nil:
			*s.policy.field(key) = values[0]
		default:
			return bad("has the unknown parameter " + key +
				" (valid parameters: certs, server_name, node, hash_value, quota_groups, " +
				"algorithm, costs, enforcement, on_disconnect and on_store_failure)")
		}
	}
	if s.Name != "" && s.Certs == "" {
		return bad("has a server_name, which requires TLS")
	}
	if err := s.policy.check(); err != nil {
		return Server{}, fmt.Errorf("%q: %w", text, err)
	}
	return s, nil
}

// String returns the URL without parameters.
func (s Server) String() string { return Scheme + s.Address }
