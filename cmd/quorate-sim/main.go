// Command quorate-sim tests quorate in a simulator and on real processes of this
// machine. It checks that the Bound holds, and compares quorate with other ways to
// hold a limit.
package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/sim/bench/agentbench"
	"github.com/quorate/quorate/sim/live"
)

func main() {
	// The commands `live` and `bench-…` start this program again as their servers. In such a process,
	// one of these two functions runs the server and does not return.
	live.Main()
	c := root()
	if hasTools {
		agentbench.Main()
		c.AddCommand(toolCommands()...)
	}
	os.Exit(cli.Main(c))
}

func root() *cobra.Command {
	c := cli.Root("quorate-sim", "Simulate, benchmark and fault-test quorate",
		`quorate-sim runs quorate in a simulator or on real processes. It compares the
admitted requests with those that one central token bucket would admit.

Exit codes: 0 all guarantees held, 1 one was violated, 2 bad usage, 3 a component failed.`)
	c.AddCommand(liveCommand())
	c.AddCommand(runCommand(), replayCommand(), sweepCommand(), reportCommand())
	c.AddCommand(benchCommand(), trafficCommand())
	return c
}
