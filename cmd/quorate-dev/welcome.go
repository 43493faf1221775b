package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/text/shell"
)

// welcome prints commands to try. The lines have no comments, because zsh would take a pasted
// comment as arguments.
func (s *session) welcome() {
	domain, entries := s.set.Example()
	if len(entries) == 0 {
		fmt.Fprintln(s.stdout, "Running, but no rule limits anything: every request is admitted.")
		for _, r := range s.cluster.Regions {
			fmt.Fprintf(s.stdout, "  region %s: %s\n", r.Name, shown(r.URL))
		}
	} else {
		fmt.Fprintf(s.stdout, "%s. Try it:\n\n", limits(s.set.Match(domain, entries), len(s.cluster.Regions)))
		for _, r := range s.cluster.Regions {
			fmt.Fprintf(s.stdout, "region %s:\n  %s\n", r.Name, s.example(r))
		}
		fmt.Fprintf(s.stdout, "what is left, and why a request is denied:\n  %s\n", s.command("explain", domain, entries))
	}
	fmt.Fprintf(s.stdout, "\nWatch it live, or partition a region: %s\n", s.console)
	var envoy []string
	for _, r := range s.cluster.Regions {
		envoy = append(envoy, fmt.Sprintf("%s (%s)", shown(r.GRPCAddr), r.Name))
	}
	fmt.Fprintf(s.stdout, "Envoy's rate limit service (gRPC): %s\n", strings.Join(envoy, ", "))
	if len(s.set.Budgets()) > 0 {
		fmt.Fprintf(s.stdout, "Billing HTTP API: %s/openapi.json\n", shown(s.cluster.APIURL))
	}
	fmt.Fprintf(s.stdout, "Edit %s and save to apply changes immediately. Press Ctrl-C to stop.\n",
		strings.Join(s.paths, ", "))
}

// limits describes a rule, for example "shop/api_key allows 100 per minute, in all regions
// together".
func limits(r *rules.Rule, regions int) string {
	var all []string
	for _, l := range r.Limits {
		all = append(all, l.String())
	}
	text := r.ID + " allows " + strings.Join(all, " and ")
	perRegion := func(l rules.Limit) bool { return l.Enforcement == rules.EnforcementPerRegion }
	switch {
	case regions <= 1:
		return text
	case !slices.ContainsFunc(r.Limits, perRegion):
		return text + ", across all regions"
	case len(r.Limits) == 1:
		return text + ", in each region"
	}
	return text
}

// command returns a quoratectl command about a descriptor.
func (s *session) command(verb, domain string, entries []rules.Entry) string {
	words := []string{shell.Quote(quoratectl()), verb}
	if _, port, _ := net.SplitHostPort(s.cluster.CoordinatorAddr); port != "7600" {
		words = append(words, "--endpoints", shown(s.cluster.CoordinatorAddr))
	}
	words = append(words, "--domain", shell.Quote(domain))
	for _, e := range entries {
		words = append(words, shell.Join(e.String()))
	}
	return strings.Join(words, " ")
}

// quoratectl returns the command that calls quoratectl. If it is not in the PATH, that is its path
// in the directory of this program.
func quoratectl() string {
	const name = "quoratectl"
	if _, err := exec.LookPath(name); err == nil {
		return name
	}
	beside := filepath.Join(filepath.Dir(os.Args[0]), name)
	if _, err := os.Stat(beside); err != nil {
		return name
	}
	return beside
}

// shown returns an address or URL with localhost instead of 127.0.0.1.
func shown(address string) string { return strings.Replace(address, "127.0.0.1:", "localhost:", 1) }
