package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// saysYes reads the reply to a confirmation prompt. Ctrl-C and an empty line mean no.
func saysYes(c *cobra.Command) bool {
	answer := make(chan string, 1)
	go func() { // runs until the user replies or the process exits
		var text string
		_, _ = fmt.Fscanln(c.InOrStdin(), &text) // on error, text stays empty
		answer <- strings.ToLower(text)
	}()
	select {
	case <-c.Context().Done():
		return false
	case text := <-answer:
		return text == "y" || text == "yes"
	}
}
