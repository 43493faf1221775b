package draw

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Domain is that of all rules that are drawn. A company has its own.
const Domain = "api"

// Document is the rules of a world at one time. It is copied for each edit.
type Document struct {
	Rate Rate
	// Budget is zero in a world without Budgets.
	Budget Budget
	// More has further entries of the list `descriptors`, each in one line.
	More []string
}

// Sources writes the document.
func (d Document) Sources() []quota.Source {
	text := "domain: " + Domain + "\ndescriptors:\n"
	for _, descriptors := range [][]string{d.Rate.descriptors(), d.Budget.descriptors(), d.More} {
		for _, descriptor := range descriptors {
			text += "  - " + descriptor + "\n"
		}
	}
	return []quota.Source{{Name: Domain + ".yaml", Text: text}}
}

// mapping is a YAML mapping in one line.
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
