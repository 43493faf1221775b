package manual

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// help is what `--help` prints for a command.
type help struct {
	usage       string     // the first line under "Usage:"
	subcommands [][]string // the name and the summary of each
	flags       [][]string // the name with its argument and the meaning of each, without those of its parents
}

var (
	helpList       = regexp.MustCompile(`(?m)^(?:[\w ]+ Commands|Flags):$`)
	usageLine      = regexp.MustCompile(`(?m)^Usage:\n  (.+?)(?: \[flags\])?$`)
	subcommandLine = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +([A-Z].*)$`)
	flagLines      = regexp.MustCompile(`(?m)^ {2,6}((?:-\w, )?--\S+(?: \S+)?)  +(.*(?:\n {8,}.*)*)`)
)

// helpOf runs a command, like "quoratectl rules apply", with --help.
func helpOf(t *testing.T, command string) (h help) {
	t.Helper()
	words := strings.Fields(command + " --help")
	out, _, err := harness.Output(exec.CommandContext(t.Context(), harness.Binary(t, words[0]), words[1:]...))
	harness.Must(t, err)
	own, _, _ := strings.Cut(string(out), "\nGlobal Flags:\n")
	start := helpList.FindStringIndex(own)
	if start == nil {
		t.Fatalf("%s --help lists no flags:\n%s", command, out)
	}
	usage := usageLine.FindStringSubmatch(own)
	if usage == nil {
		t.Fatalf("%s --help has no usage:\n%s", command, out)
	}
	h.usage = usage[1]
	lists := own[start[0]:]
	for _, m := range subcommandLine.FindAllStringSubmatch(lists, -1) {
		if m[1] != "help" && m[1] != "completion" {
			h.subcommands = append(h.subcommands, m[1:])
		}
	}
	for _, m := range flagLines.FindAllStringSubmatch(lists, -1) {
		if m[1] != "-h, --help" && m[1] != "-v, --version" {
			h.flags = append(h.flags, m[1:])
		}
	}
	return h
}

var (
	// variableNote names a setting's variable and, for the file of a secret, that of the secret.
	variableNote = regexp.MustCompile(` \(env QUORATE_(\w+)(?:; the value itself in QUORATE_(\w+))?\)`)
	// defaultNote has a default that is described, or else one that is a value.
	defaultNote = regexp.MustCompile(` \(default(?:: (.+)| "?(.+?)"?)\)$`)
)

// settingsTable lists the flags of a program that are settings.
func settingsTable(t *testing.T, program string) string {
	var rows [][]string
	for _, flag := range helpOf(t, program).flags {
		variables := variableNote.FindStringSubmatch(flag[1])
		if variables == nil || variables[1] == "CONFIG" {
			continue
		}
		keys := strings.Fields(strings.ToLower(variables[2] + " " + variables[1]))
		meaning := variableNote.ReplaceAllString(flag[1], "")
		if variables[2] != "" { // the row is about the secret, too
			meaning = strings.TrimPrefix(meaning, "file that holds ")
		}
		standard := ""
		if m := defaultNote.FindStringSubmatch(meaning); m != nil {
			standard = asProse(m[1]) + asCode(strings.Fields(m[2])...)
			meaning = strings.TrimSuffix(meaning, m[0])
		}
		rows = append(rows, []string{asCode(keys...), standard, asProse(meaning)})
	}
	return markdownTable([]string{"setting", "default", "meaning"}, rows)
}

// commandSections has a program's own flags, and then a section for each of its commands.
func commandSections(t *testing.T, program string) string {
	var sections strings.Builder
	var explained flagList
	var visit func(command string, h help)
	visit = func(parent string, h help) {
		for _, sub := range h.subcommands {
			command := parent + " " + sub[0]
			below := helpOf(t, command)
			if len(below.subcommands) > 0 {
				visit(command, below)
				continue
			}
			fmt.Fprintf(&sections, "### %s\n\n", command)
			if below.usage != command {
				fmt.Fprintf(&sections, "%s\n\n", asCode(below.usage))
			}
			fmt.Fprintf(&sections, "%s.\n\n%s", asProse(sub[1]), explained.markdown(below.flags))
		}
	}
	top := helpOf(t, program)
	sections.WriteString(explained.markdown(top.flags))
	visit(program, top)
	return sections.String()
}

// flagList has the name and the meaning of each flag that the page has explained so far.
type flagList [][]string

// markdown returns a table of the flags that are not settings. It only names those that are on the list already.
func (l *flagList) markdown(flags [][]string) string {
	var rows [][]string
	var repeated []string
	for _, flag := range flags {
		isExplained := slices.ContainsFunc(*l, func(other []string) bool { return slices.Equal(other, flag) })
		switch {
		case variableNote.MatchString(flag[1]):
		case isExplained:
			repeated = append(repeated, longFlag.FindString(flag[0]))
		default:
			*l = append(*l, flag)
			rows = append(rows, []string{asCode(flag[0]), asProse(flag[1])})
		}
	}
	text := markdownTable([]string{"flag", "meaning"}, rows)
	if len(repeated) > 0 {
		text += "As above: " + asCode(repeated...) + ".\n\n"
	}
	return text
}

var longFlag = regexp.MustCompile(`--\S+`)
