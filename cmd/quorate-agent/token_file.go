package main

import "github.com/quorate/quorate/cmd/internal/smallfile"

// tokenReader returns regional.Config.RereadClientToken for a file, or nil without one.
func tokenReader(path string) func() string {
	if path == "" {
		return nil
	}
	return func() string {
		text, err := smallfile.ReadText(path, smallfile.Secret)
		if err != nil {
			return "" // the agent keeps its tokens, and warns
		}
		return text
	}
}
