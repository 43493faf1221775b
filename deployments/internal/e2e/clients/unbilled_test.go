//go:build clients

package clients

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// These programs make a check and a reservation under each failure mode. Python's does so with both clients.
const (
	pythonWithoutAgent = `import asyncio, sys
from quorate import AsyncClient, Client
for mode in "allow", "deny":
    client = Client(sys.argv[1], domain="shop", on_failure=mode)
    client.check([{"tokens": "acme"}])
    client.reserve([{"tokens": "acme"}], 5)
    asyncio.run(AsyncClient(sys.argv[1], domain="shop", on_failure=mode).reserve([{"tokens": "acme"}], 5))
`
	nodeWithoutAgent = `import { Client } from "quorate-client";
for (const onFailure of ["allow", "deny"]) {
  const client = new Client({ url: process.argv[1], domain: "shop", onFailure });
  await client.check([{ tokens: "acme" }]);
  await client.reserve([{ tokens: "acme" }], 5);
}
`
)

// testUnbilledCallsAreLogged runs a program, and counts the reservations that it logs as failed open.
func testUnbilledCallsAreLogged(t *testing.T, p *project, want int, command ...string) {
	cmd := exec.CommandContext(t.Context(), "env", append([]string{harness.PythonCache}, command...)...)
	cmd.Dir = p.dir
	out, err := cmd.CombinedOutput()
	if have := strings.Count(string(out), "a reservation has failed open"); have != want || err != nil {
		t.Errorf("have %d lines and the error %v, want %d lines:\n%s", have, err, want, out)
	}
}
