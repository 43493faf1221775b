package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestAnAmbiguousRenameWarnsOfTemporaryLimits(t *testing.T) {
	t.Parallel()
	const limit = "unit: minute, requests_per_unit: 5"
	s := startShopWith(t, "{domain: shop, descriptors: [{key: ip, rate_limit: {"+limit+"}}]}")
	s.expect(cli.OK, "limits set ip=a 0/minute --for 1h", "0 per minute until")

	file := filepath.Join(t.TempDir(), "shop.yaml")
	const limits = "{name: b, " + limit + "}, {name: c, " + limit + "}"
	const renamed = "{domain: shop, descriptors: [{key: ip, rate_limits: [" + limits + "]}]}"
	if err := os.WriteFile(file, []byte(renamed), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{"rules", "diff", file}, {"rules", "apply", "--yes", file}} {
		if _, _, stderr := s.run(command...); !strings.Contains(stderr, "leave 1 of the temporary limits") {
			t.Errorf("%v does not warn: %s", command, stderr)
		}
	}
	s.expect(cli.OK, "limits ls", "no effect")
}
