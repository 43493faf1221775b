package main

import (
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
)

// TestQuery of package httpapi checks that an agent reads these queries as their descriptors.
func TestCheckQuery(t *testing.T) {
	for _, c := range []struct {
		domain, key, value, want string
	}{
		{"shop", "api_key", "k1", "domain=shop&api_key=k1"},
		{"shop", "path", "/api/1", "domain=shop&path=/api/1"},
		{"my shop", "who", "o'neill", "domain=my+shop&who=o%27neill"},
		{"shop", "domain", "a&b", "domain=shop&descriptor=domain%3Da%2526b"},
		{"shop", "user", "header:X", "domain=shop&user=header%3AX"},
	} {
		if have := checkQuery(c.domain, []rules.Entry{{Key: c.key, Value: c.value}}); have != c.want {
			t.Errorf("want %s, have %s", c.want, have)
		}
	}
}
