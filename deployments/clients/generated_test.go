//go:build clients

package clients

import "testing"

// testGeneratedClients makes a client of what each API serves, and calls the cluster with both.
func testGeneratedClients(t *testing.T, agent, api string) {
	dir := t.TempDir()
	write(t, dir, "config.yaml", "post_hooks: []") // they only format the code
	for name, url := range map[string]string{"agent_api": agent, "billing_api": api} {
		write(t, dir, name+".json", get(t, url+"/openapi.json").body)
		run(t, dir, tool(t, "python/bin/openapi-python-client"), "generate", "--fail-on-warning",
			"--config", "config.yaml", "--meta", "none", "--path", name+".json", "--output-path", name)
	}
	write(t, dir, "generated.py", read(t, "testdata/generated.py"))
	run(t, dir, "env", "-i", "AGENT="+agent, "API="+api, "TOKEN="+token, tool(t, "python/bin/python"), "generated.py")
}
