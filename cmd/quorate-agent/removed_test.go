package main

import (
	"testing"

	"github.com/quorate/quorate/cmd/internal/settings/settingstest"
)

func TestARemovedTLSSettingStopsTheAgent(t *testing.T) {
	args := []string{
		"--region", "eu", "--coordinators", "127.0.0.1:0", "--redis", "embedded",
		"--grpc-addr", "127.0.0.1:0", "--http-addr", "", "--admin-addr", "",
	}
	for _, successor := range []string{"tls_cert", "tls_key", "tls_ca"} {
		settingstest.Refuses(t, command, args, "coordinator_"+successor, successor)
	}
}
