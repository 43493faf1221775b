package rules

import "github.com/quorate/quorate/coordinator/rules/normal"

// Source says that the value of a descriptor's key comes from a source like client:ip, and so has a normal form.
type Source struct {
	Key  string
	Form normal.Form
}
