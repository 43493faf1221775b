// Package transcript tests code with stories. A story is a text file: each line is a command, and
// the indented lines below it are its output. Stories show how a package behaves, and a change of
// behaviour changes their text.
//
//	# ann may make 100 requests a minute.
//	ask ann
//	  admitted, 99 left
//
// `go test -update` writes the current output. Review the difference.
package transcript

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

var update = flag.Bool("update", false, "rewrite the transcripts in testdata with the current output")

// Story is what a command can use.
type Story struct {
	*testing.T
	out strings.Builder
}

// Say writes a line below the command.
func (s *Story) Say(format string, args ...any) { fmt.Fprintf(&s.out, "  "+format+"\n", args...) }

// Command is one line. Args are the words after the first, as key=value; without `=` the value is
// "".
type Command struct {
	Line  string
	Words []string
	Args  map[string]string
}

// Test plays all files that match a pattern. It calls begin once for each file. The function that
// begin returns runs the commands.
func Test(t *testing.T, pattern string, begin func(*Story) func(Command)) {
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no transcripts in %s: %v", pattern, err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			have := play(t, string(text), begin)
			if *update {
				if err := os.WriteFile(file, []byte(have), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			if have != string(text) {
				t.Errorf("%s does not match the current output. Review the difference and run with -update. Have:\n%s", file, have)
			}
		})
	}
}

func play(t *testing.T, text string, begin func(*Story) func(Command)) string {
	s := &Story{T: t}
	run := begin(s)
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "  ") {
			continue // the expected output
		}
		s.out.WriteString(line)
		if words := strings.Fields(line); len(words) > 0 && words[0][0] != '#' {
			c := Command{Line: strings.TrimSpace(line), Words: words, Args: map[string]string{}}
			for _, w := range words[1:] {
				key, value, _ := strings.Cut(w, "=")
				c.Args[key] = value
			}
			run(c)
		}
	}
	return s.out.String()
}

// Word returns the n-th word after the command, "" if there is none.
func (c Command) Word(n int) string {
	if n >= len(c.Words) {
		return ""
	}
	return c.Words[n]
}

// Duration reads a time such as 150ms; "" is 0.
func (s *Story) Duration(text string) time.Duration {
	if text == "" {
		return 0
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		s.Fatal(err)
	}
	return d
}

// Number reads a whole number; "" is 0.
func (s *Story) Number(text string) uint64 {
	if text == "" {
		return 0
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		s.Fatal(err)
	}
	return n
}
