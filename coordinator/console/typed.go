package console

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// rules returns the rules in force. With a scoped certificate it returns only those of its domain, so that searches
// ask for no other.
func (s *Server) rules(ctx context.Context) (*rules.Set, error) {
	documents, err := ask(ctx, s.cfg.Cluster, quoratev1.AdminClient.GetRules, &quoratev1.GetRulesRequest{})
	if err != nil {
		return nil, err
	}
	sources := quoratev1.ToSources(documents.GetSources())
	if domain := documents.GetCallerDomain(); domain != "" {
		if sources, err = rules.OnlyDomains(sources, domain); err != nil {
			return nil, fmt.Errorf("read the rules: %w", err)
		}
	}
	set, err := rules.Accepted(sources)
	if err != nil {
		return nil, fmt.Errorf("read the rules: %w", err)
	}
	return set, nil
}

// readTyped reads a search like "api_key=acme, path=/". If it begins with one of the domains, only that one is returned.
func readTyped(text string, domains []string) (meant []string, entries []*quoratev1.Entry) {
	text = strings.TrimSpace(text)
	if i := strings.IndexAny(text, ", "); i > 0 && slices.Contains(domains, text[:i]) && strings.Contains(text[i:], "=") {
		domains, text = []string{text[:i]}, strings.TrimLeft(text[i:], ", ")
	}
	for part := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(part, "=")
		entries = append(entries, &quoratev1.Entry{Key: strings.TrimSpace(key), Value: strings.TrimSpace(value)})
	}
	return domains, entries
}
