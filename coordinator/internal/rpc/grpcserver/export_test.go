package grpcserver

import "google.golang.org/grpc"

// These are for the tests that use package rpctest, and so are in package grpcserver_test.
const (
	ConnectionTimeout = connectionTimeout
	ClusterWide       = clusterWide
)

var (
	CallersOf  = callers
	ScopeRules = scopeRules
	Confine    = confine
)

// Services returns the services that are registered.
func (s *Server) Services() map[string]grpc.ServiceInfo { return s.grpc.GetServiceInfo() }
