package main

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/coordinator"
)

// deprecatedTLS holds the settings that secure each port separately. Their certificates need no identity: clients
// verify host names, and any peer that completes the handshake has full access.
type deprecatedTLS struct {
	RaftCert string `key:"raft_tls_cert" deprecated:"tls_cert" usage:"PEM file with this node's certificate for the other nodes; enables mTLS"`
	RaftKey  string `key:"raft_tls_key" deprecated:"tls_key" usage:"PEM file with the key of that certificate"`
	RaftCA   string `key:"raft_tls_ca" deprecated:"tls_ca" usage:"PEM file with the CA of all nodes' certificates"`
	GRPCCert string `key:"grpc_tls_cert" deprecated:"tls_cert" usage:"PEM file with the certificate for agents and quoratectl; enables TLS"`
	GRPCKey  string `key:"grpc_tls_key" deprecated:"tls_key" usage:"PEM file with the key of that certificate"`
	GRPCCA   string `key:"grpc_tls_ca" deprecated:"tls_ca" usage:"PEM file with the CA that must have signed the certificates of agents and quoratectl"`
}

// secure loads the TLS files into cfg. Using one certificate with an identity on both ports is equivalent to the tls_*
// settings, so roles are enforced in that case.
func (d deprecatedTLS) secure(cfg *coordinator.Config, files *tlsfiles.Store) (err error) {
	raft := tlsfiles.Files{Cert: d.RaftCert, Key: d.RaftKey, CA: d.RaftCA}
	grpc := tlsfiles.Files{Cert: d.GRPCCert, Key: d.GRPCKey, CA: d.GRPCCA}
	switch {
	case d == deprecatedTLS{}:
		return nil
	case cfg.ServerTLS != nil:
		return errors.New("tls_* cannot be combined with raft_tls_* or grpc_tls_*; keep only tls_*")
	case raft == grpc && files.Identifies(raft):
		cfg.ServerTLS, cfg.ClientTLS, err = files.Mutual(raft)
		return err
	case raft != tlsfiles.Files{} && raft.CA == "":
		return errors.New("raft_tls_ca: missing; TLS between nodes requires a CA as well as a certificate and key")
	}
	server, err := files.Server(raft)
	if err != nil {
		return fmt.Errorf("raft_tls_*: %w", err)
	}
	client, err := files.Anonymous(raft)
	if err != nil {
		return fmt.Errorf("raft_tls_*: %w", err)
	}
	agents, err := files.Server(grpc)
	if err != nil {
		return fmt.Errorf("grpc_tls_*: %w", err)
	}
	cfg.RaftServerTLS, cfg.RaftClientTLS, cfg.GRPCTLS = server, client, agents //nolint:staticcheck // deprecated with these settings
	return nil
}

// uncovered returns the addresses that these settings leave without TLS.
func (d deprecatedTLS) uncovered(raft, grpc string) (addresses []string) {
	if d.RaftCert == "" {
		addresses = append(addresses, raft)
	}
	if d.GRPCCert == "" {
		addresses = append(addresses, grpc)
	}
	return addresses
}
