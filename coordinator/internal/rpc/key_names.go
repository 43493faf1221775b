package rpc

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// LoggedKeys is how many keys one line of a log names.
const LoggedKeys = 10

// NameOf returns an account with only its key, also in readable form.
func NameOf(k quota.Key) *quoratev1.Account {
	m := &quoratev1.Account{Key: string(k)}
	id, err := rules.DecodeKey(k)
	if err != nil {
		m.Key = strings.ToValidUTF8(m.Key, "�")
		return m
	}
	var parts []string
	for _, p := range id.Parts {
		parts = append(parts, p.String())
	}
	m.Domain = strings.ToValidUTF8(id.Domain, "�")
	m.Descriptor_ = strings.ToValidUTF8(strings.Join(parts, ", "), "�")
	return m
}

// FirstKeys lists the first few keys, followed by the number of the rest.
func FirstKeys(keys []quota.Key) string {
	var names []string
	for _, k := range keys[:min(len(keys), LoggedKeys)] {
		names = append(names, billing.OneLine(NameOf(k).GetDescriptor_()))
	}
	if more := len(keys) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, "; ")
}
