package main

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
)

func TestAHugeFileIsRefusedUnread(t *testing.T) {
	huge := filepath.Join(t.TempDir(), "disk.img")
	if err := errors.Join(os.WriteFile(huge, nil, 0o600), os.Truncate(huge, 3<<30)); err != nil {
		t.Fatal(err)
	}
	ca := identitytest.New(t)
	cert, key := ca.Files("coordinator/n1")
	for flag, want := range map[string]string{
		"--config": "at most 1 MiB", "--restore": "at most 2048 MiB; check that it is the right file, and if it is, raise --restore-max-mib",
		"--tls-cert": "at most 4 MiB", "--tls-key": "at most 4 MiB", "--tls-ca": "at most 4 MiB",
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		code, _, stderr := run(t.Context(), "--data-dir", t.TempDir(), "--tls-cert", cert, "--tls-key", key, "--tls-ca", ca.Cert, flag, huge)
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; code != cli.Usage || !strings.Contains(stderr, want) || used > 50 {
			t.Errorf("%s: have exit code %d with %d MiB: %s", flag, code, used, stderr)
		}
	}
}
