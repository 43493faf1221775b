package regional

import (
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// The coordinator of these tests tells each agent that it is the only one.
func TestAgentsCountEachOtherInRedis(t *testing.T) {
	t.Parallel()
	server := redistest.Run(t)
	c := startCoordinator(t, rulesDoc)
	withFewRights := func(cfg *Config) { asAgentsUser(t, cfg, server) }
	first := startAgent(t, server.URL(), withFewRights, c.addr)
	second := startAgent(t, server.URL(), withFewRights, c.addr)
	eventually(t, "both count two", func() bool { return first.region.Agents() == 2 && second.region.Agents() == 2 })
	second.stop(t)
	eventually(t, "the first is alone again", func() bool { return first.region.Agents() == 1 })
}
