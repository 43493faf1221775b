package settings

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// Removed is a setting that no longer exists, and without which the process would be unsafe.
type Removed struct {
	Key, Successor string
	// Advice is what else the operator must know to use Successor.
	Advice string
}

// RemovedTLS returns the settings PREFIX_cert, PREFIX_key and PREFIX_ca of each prefix, which tls_cert, tls_key and
// tls_ca replace.
func RemovedTLS(prefixes ...string) (all []Removed) {
	for _, prefix := range prefixes {
		for _, part := range []string{"_cert", "_key", "_ca"} {
			all = append(all, Removed{
				Key: prefix + part, Successor: "tls" + part, Advice: "with certificates from `quoratectl certs issue`",
			})
		}
	}
	return all
}

// Refuse makes each of the settings an error that names its successor, as a flag, a file key and a variable.
// Otherwise the variable would be ignored like any unknown one, and a process could start without TLS.
func (s *Settings) Refuse(removed []Removed) { s.removed = removed }

// message takes the successor in the spelling that the operator has used: as a flag, a file key or a variable.
func (r Removed) message(successor string) string {
	return fmt.Sprintf("this setting has been removed; use %s instead, %s", successor, r.Advice)
}

func (s *Settings) findRemoved(key string) (Removed, bool) {
	i := slices.IndexFunc(s.removed, func(r Removed) bool { return r.Key == key })
	if i < 0 {
		return Removed{}, false
	}
	return s.removed[i], true
}

func (s *Settings) refuseRemovedVariables(env map[string]string) (all Problems) {
	for _, r := range s.removed {
		if name := envOf(r.Key); env[name] != "" {
			all = append(all, Problem{"environment variable " + name, r.message(envOf(r.Successor))})
		}
	}
	return all
}

// explainRemovedFlags replaces the error "unknown flag" for the removed settings.
func (s *Settings) explainRemovedFlags(root *cobra.Command) {
	usual := root.FlagErrorFunc()
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		var unknown *pflag.NotExistError
		if !errors.As(err, &unknown) {
			return usual(c, err)
		}
		name := unknown.GetSpecifiedName()
		r, ok := s.findRemoved(strings.ReplaceAll(name, "-", "_"))
		if !ok {
			return usual(c, err)
		}
		return cli.Fail(cli.Usage, Problem{"--" + name, r.message("--" + flagOf(r.Successor))}, "")
	})
}
