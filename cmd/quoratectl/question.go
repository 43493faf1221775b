package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// saysYes waits for the answer to a question. Ctrl-C and an empty line are a no.
func saysYes(c *cobra.Command) bool {
	answer := make(chan string, 1)
	go func() { // until there is an answer, or the process ends
		var text string
		_, _ = fmt.Fscanln(c.InOrStdin(), &text) // without an answer it is empty
		answer <- strings.ToLower(text)
	}()
	select {
	case <-c.Context().Done():
		return false
	case text := <-answer:
		return text == "y" || text == "yes"
	}
}
