package settings

import (
	"slices"
	"strings"
)

// Foreign is the result of a Translator: the settings in the environment of another program.
type Foreign struct {
	Values []Value
	// Warnings name variables that have no effect here, and the reason.
	Warnings []string
	Problems Problems
}

// Value is a setting with the value of another program's variable.
type Value struct {
	Key, Text string
	// From is the name of the variable.
	From string
	// IsFile says that Text is the path of a file with the value, which must be a secret.
	IsFile bool
}

// Translator translates the environment variables of another program into settings. env has all
// variables that are not empty. own returns where the value of a setting comes from, or "" if it
// has its default.
type Translator func(env map[string]string, own func(key string) (origin string)) Foreign

// Translate makes Load accept variables of another program. Flags, QUORATE_ variables and the file
// have precedence.
func (s *Settings) Translate(t Translator) { s.translate = t }

func (s *Settings) applyForeign() (all Problems) {
	if s.translate == nil {
		return nil
	}
	env := map[string]string{}
	for _, e := range s.env() {
		if name, value, ok := strings.Cut(e, "="); ok && value != "" {
			env[name] = value
		}
	}
	byKey := map[string]*field{}
	for _, f := range s.fields {
		byKey[f.key] = f
	}
	f := s.translate(env, func(key string) string {
		if origin := byKey[key].origin; origin != "default" {
			return origin
		}
		return ""
	})
	for _, v := range f.Values {
		to := byKey[v.Key]
		if to.origin != "default" {
			f.Warnings = append(f.Warnings, "environment variable "+v.From+" is not used: "+v.Key+" comes from "+to.origin)
			continue
		}
		if v.IsFile {
			all = append(all, to.setFromFile(v.Text, "env "+v.From, "environment variable "+v.From)...)
			continue
		}
		if err := to.set(v.Text); err != nil {
			all = append(all, Problem{"environment variable " + v.From, to.guard(err)})
			continue
		}
		to.origin = "env " + v.From
	}
	s.warnings = append(s.warnings, f.Warnings...)
	slices.Sort(s.warnings)
	return append(all, f.Problems...)
}
