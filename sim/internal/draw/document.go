package draw

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Domain is the domain of all generated rules, except for a company's.
const Domain = "api"

// Document is one version of a run's rules. Each edit works on a copy.
type Document struct {
	Rate Rate
	// Budget is zero in a world without Budgets.
	Budget Budget
	// More holds extra `descriptors` entries, one line each.
	More []string
}

// Sources renders the document as YAML.
func (d Document) Sources() []quota.Source {
	text := "domain: " + Domain + "\n"
	if d.Budget.Gateway.Ungrouped {
		text += "quota_groups: false\n"
	}
	text += "descriptors:\n"
	for _, descriptors := range [][]string{d.Rate.descriptors(), d.Budget.descriptors(), d.More} {
		for _, descriptor := range descriptors {
			text += "  - " + descriptor + "\n"
		}
	}
	return []quota.Source{{Name: Domain + ".yaml", Text: text}}
}

// mapping is a YAML flow mapping.
type mapping []string

// set adds a key, unless its value is empty.
func (m *mapping) set(key string, value any) {
	if text := fmt.Sprint(value); text != "" {
		*m = append(*m, key+": "+text)
	}
}

func (m mapping) String() string {
	if len(m) == 0 {
		return ""
	}
	return "{" + strings.Join(m, ", ") + "}"
}
