package main

import "github.com/spf13/cobra"

// toolCommands are for those who work on quorate. Only a build with the tag simtools has them, as from make mutants,
// make bench-agent and make bench-coordinator.
func toolCommands() []*cobra.Command {
	return []*cobra.Command{mutantsCommand(), agentBenchCommand(), coordinatorBenchCommand()}
}
