package main

import (
	"testing"

	"github.com/quorate/quorate/cmd/internal/settings/settingstest"
)

func TestARemovedTLSSettingStopsTheCoordinator(t *testing.T) {
	args := []string{
		"--node", "n1", "--data-dir", t.TempDir(), "--initial-cluster", "n1=127.0.0.1:0", "--regions", "eu=1",
		"--raft-addr", "127.0.0.1:0", "--grpc-addr", "127.0.0.1:0", "--admin-addr", "",
	}
	for _, successor := range []string{"tls_cert", "tls_key", "tls_ca"} {
		settingstest.Refuses(t, command, args, "raft_"+successor, successor)
		settingstest.Refuses(t, command, args, "grpc_"+successor, successor)
	}
}
