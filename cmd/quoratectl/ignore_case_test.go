package main

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestCommandsFindACustomerWhoseKeyIgnoresCase(t *testing.T) {
	t.Parallel()
	const caseless = "{key: customer, ignore_case: true,"
	s := startShop(t)
	write := func(name, text string) string {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	expectOutput := func(want string, args ...string) {
		t.Helper()
		if _, stdout, stderr := s.run(args...); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: want %q in\n%s%s", args, want, stdout, stderr)
		}
	}
	expectOutput("version 1", "customers", "set", "--domain", "shop", "customer=Ann", "--limit", "70")
	edited := write("shop.yaml", strings.Replace(budgetRules, "{key: customer,", caseless, 1))
	expectOutput("the edit strands 1 account", "rules", "apply", edited)
	expectOutput("ignore_case none → customer", "rules", "apply", "--strand-accounts", edited)
	s.eventually("the rules are in force", "true", func() string {
		if _, _, stderr := s.run("rules", "get"); strings.Contains(stderr, "in force now") {
			return "true"
		}
		return "false"
	})

	duplicates := write("twice.csv", "customer,limit\nANN,50\nann,60\n")
	expectOutput("the same customer", "customers", "import", "--domain", "shop", duplicates)
	expectOutput("1 new", "customers", "import", "--domain", "shop", write("once.csv", "customer,limit\nANN,50\n"))
	s.check("us", "customer=aNN%20&hits=3", http.StatusOK)
	s.check("eu", "customer=Ann&hits=4", http.StatusOK)
	want := []string{"customer=ann: 7 of 50 a year, 43 left"}
	for _, args := range [][]string{{"customer=AnN"}, {"--below", "customer=AnN"}} {
		if have := s.usage(args...).lines(); !slices.Equal(have, want) {
			t.Errorf("usage %s: have %q, want %q", args, have, want)
		}
	}
	expectOutput("erased: accounts 2, records 2", "customers", "erase", "--yes", "--force",
		"--domain", "shop", "customer=Ann")
}
