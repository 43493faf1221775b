package notation

import "testing"

func FuzzOf(f *testing.F) {
	for _, seed := range []string{`^/(a|b)?/[0-9]+$`, "/{a,b}/:c", "10.0.0.1-9", "a, b", "!"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		if guess := Of("path", value); guess.Kind == Regexp && len(guess.Suggestions) > maxPatterns {
			t.Errorf("have %q", guess.Suggestions)
		}
	})
}
