package settings

import "fmt"

// RefuseTLSVariables makes the variables of the removed settings PREFIX_cert, PREFIX_key and PREFIX_ca an error, for
// each prefix. Unknown flags and file keys are errors anyway. An unknown variable is ignored, so a process that still
// had one of these would start without TLS.
func (s *Settings) RefuseTLSVariables(prefixes ...string) { s.removedTLSPrefixes = prefixes }

func (s *Settings) refuseRemovedVariables(env map[string]string) (all Problems) {
	for _, prefix := range s.removedTLSPrefixes {
		for _, part := range []string{"_cert", "_key", "_ca"} {
			name := envOf(prefix + part)
			if env[name] == "" {
				continue
			}
			message := fmt.Sprintf("this setting has been removed; use %s instead, "+
				"with certificates from `quoratectl certs issue`", envOf("tls"+part))
			all = append(all, Problem{"environment variable " + name, message})
		}
	}
	return all
}
