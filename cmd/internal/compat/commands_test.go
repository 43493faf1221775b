//go:build compat

package compat

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// command prepares a command line like "quoratectl rules apply --help" to run with an empty environment.
func command(t *testing.T, line string) *exec.Cmd {
	words := strings.Fields(line)
	c := exec.CommandContext(t.Context(), filepath.Join(*binDir, words[0]), words[1:]...)
	c.Env = []string{}
	return c
}

// outputCache memoizes output, because several lists need the help text of every command.
var outputCache = map[string]string{}

// output returns what a command line prints, regardless of its exit code.
func output(t *testing.T, line string) string {
	if out, ok := outputCache[line]; ok {
		return out
	}
	c := command(t, line)
	out, err := c.CombinedOutput()
	if c.ProcessState == nil {
		t.Fatalf("%v: run `make build`", err)
	}
	outputCache[line] = string(out)
	return string(out)
}

// section returns the lines below a heading of a help text.
func section(help, heading string) string {
	_, rest, _ := strings.Cut(help, "\n"+heading+":\n")
	lines, _, _ := strings.Cut(rest, "\n\n")
	return lines
}

var commandsHeading = regexp.MustCompile(`(?m)^([\w ]+ Commands):$`)

// commandsIn returns the lines of all groups of commands in a help text.
func commandsIn(help string) (lines string) {
	for _, m := range commandsHeading.FindAllStringSubmatch(help, -1) {
		lines += section(help, m[1]) + "\n"
	}
	return lines
}

// helpTexts returns the help text of every command, keyed by a line like "quoratectl rules apply".
func helpTexts(t *testing.T) map[string]string {
	queue := must(listOf("commands").released(*release))(t).sorted()
	for _, dir := range must(filepath.Glob(root + "/cmd/quorate*"))(t) {
		queue = append(queue, filepath.Base(dir))
	}
	all := map[string]string{}
	for ; len(queue) > 0; queue = queue[1:] {
		line := queue[0]
		if all[line] != "" {
			continue
		}
		help := output(t, line+" --help")
		if !strings.HasPrefix(section(help, "Usage")+" ", "  "+line+" ") {
			continue // unknown command: cobra printed the parent's help
		}
		all[line] = help
		for entry := range strings.Lines(commandsIn(help)) {
			if name := strings.Fields(entry)[0]; name != "help" && name != "completion" {
				queue = append(queue, line+" "+name)
			}
		}
	}
	return all
}

func findCommands(t *testing.T, _ names) names {
	found := names{}
	for line := range helpTexts(t) {
		found.add(line)
	}
	return found
}

func flagsIn(help string) string {
	return section(help, "Flags") + "\n" + section(help, "Global Flags")
}

var (
	flagLine = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)`)
	variable = regexp.MustCompile(`\bQUORATE_[A-Z0-9_]+`)
)

// findFlags returns lines like "quoratectl rules apply --file" and "quoratectl rules apply -f".
func findFlags(t *testing.T, released names) names {
	found := names{}
	all := helpTexts(t)
	for line, help := range all {
		for _, m := range flagLine.FindAllStringSubmatch(flagsIn(help), -1) {
			if m[2] != "--help" {
				found.add(line, m[2])
				if m[1] != "" {
					found.add(line, m[1])
				}
			}
		}
	}
	hidden := released.without(found)
	for setting := range shownSettings(t) {
		hidden = append(hidden, strings.Replace(strings.ReplaceAll(setting, "_", "-"), " ", " --", 1))
	}
	for _, line := range hidden {
		// With --help the command does not run, but its flags are parsed.
		commandLine, name, _ := strings.Cut(line, " -")
		if found[line] || all[commandLine] == "" {
			continue
		}
		if !unknownFlag.MatchString(output(t, commandLine+" --help -"+name+"=1")) {
			found.add(line)
		}
	}
	return found
}

var unknownFlag = regexp.MustCompile(`unknown (shorthand )?flag`)

// shownSettings maps each setting that `config show` lists, as "BINARY KEY", to its environment variable.
func shownSettings(t *testing.T) map[string]string {
	all := map[string]string{}
	for line := range helpTexts(t) {
		binary, ok := strings.CutSuffix(line, " config show")
		if !ok {
			continue
		}
		var shown struct{ Settings []struct{ Key, Env string } }
		if err := json.Unmarshal([]byte(output(t, line+" -o json")), &shown); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		for _, s := range shown.Settings {
			all[binary+" "+s.Key] = s.Env
		}
	}
	return all
}

// findSettings returns lines like "quorate-agent redis_prefix".
func findSettings(t *testing.T, _ names) names {
	found := names{}
	variables := findVariables(t, nil)
	for setting, env := range shownSettings(t) {
		found.add(setting)
		if binary, _, _ := strings.Cut(setting, " "); variables[binary+" "+env+"_FILE"] {
			found.add(setting + "_file")
		}
	}
	return found
}

// findVariables returns lines like "quorate-agent QUORATE_REDIS". The envoyproxy/ratelimit variables appear in no help
// text, so they are extracted from the agent's source.
func findVariables(t *testing.T, _ names) names {
	found := names{}
	for setting, env := range shownSettings(t) {
		found.add(strings.Fields(setting)[0], env)
	}
	for line, help := range helpTexts(t) {
		for _, name := range variable.FindAllString(flagsIn(help), -1) {
			found.add(strings.Fields(line)[0], name)
		}
	}
	for name := range literals(t, `^(?:[A-Z]+_[A-Z0-9_]*[A-Z]|HOST|PORT)$`, "cmd/quorate-agent") {
		found.add("quorate-agent", name)
	}
	return found
}
