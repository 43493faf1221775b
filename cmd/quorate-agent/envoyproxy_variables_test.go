package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func translated(env map[string]string) settings.Foreign {
	return envoyproxy(env, func(string) string { return "" })
}

func TestNoVariableOfEnvoyproxyRatelimitIsIgnoredInSilence(t *testing.T) {
	seen := map[string]bool{}
	for _, group := range variables {
		for _, name := range group.names {
			if seen[name] {
				t.Errorf("the table has %s twice", name)
			}
			seen[name] = true
			if name == "TRACING_ENABLED" {
				continue // no setting shows its effect: see readTracingEnv
			}
			for _, url := range []string{"", "r:1"} {
				env := map[string]string{"REDIS_URL": url, "USE_STATSD": "true", "RUNTIME_ROOT": "/data"}
				delete(env, name)
				before := translated(env)
				env[name] = "true"
				after := translated(env)
				if reflect.DeepEqual(after, before) {
					t.Errorf("%s, with REDIS_URL=%s: no setting, warning or error", name, url)
				}
				for _, warning := range after.Warnings {
					if strings.HasSuffix(warning, ": ") {
						t.Errorf("no reason in %q", warning)
					}
				}
			}
		}
	}
}

// A deployment's variables that change the answers of envoyproxy/ratelimit are supported, refused or explained.
func TestVariablesThatChangeAnswersAreShown(t *testing.T) {
	auth := filepath.Join(t.TempDir(), "auth")
	writeFile(t, auth, "a-password")
	for name, value := range map[string]string{
		"REDIS_AUTH_FILE": auth, "WEEK_RATE_LIMIT_RESET_DAY": "Sunday", "USE_CALENDAR_YEAR_RATE_LIMIT": "true",
		"YEAR_RATE_LIMIT_START_MONTH": "April", "LIMIT_PER_UNIT_HEADERS_ENABLED": "true",
		"LIMIT_REQUEST_HEADERS_ENABLED": "true", "REDIS_AWS_IAM_AUTH": "true", "REDIS_GCP_IAM_AUTH": "true",
		"GRPC_MAX_CONCURRENT_STREAMS": "100",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("REDIS_URL", "r:1")
			t.Setenv(name, value)
			_, stdout, stderr := run(t.Context(), "config", "show", "--origin")
			if have := stdout + stderr; !strings.Contains(have, name) || strings.Contains(have, "a-password") {
				t.Errorf("want the variable's name and no password in\n%s", have)
			}
		})
	}
}

func TestWarningsAboutCalendarsHaveValidRuleKeys(t *testing.T) {
	advice := regexp.MustCompile("`(quota: .*)` on (week|month|year)ly rules")
	for _, name := range []string{
		"WEEK_RATE_LIMIT_RESET_DAY", "USE_CALENDAR_MONTH_RATE_LIMIT", "USE_CALENDAR_YEAR_RATE_LIMIT",
		"YEAR_RATE_LIMIT_START_MONTH",
	} {
		warnings := translated(map[string]string{name: "true"}).Warnings
		found := advice.FindStringSubmatch(strings.Join(warnings, "\n"))
		if found == nil {
			t.Fatalf("%s: no rule keys in %q", name, warnings)
		}
		const document = "{domain: d, dialect: envoyproxy, " +
			"descriptors: [{key: k, rate_limit: {unit: %s, requests_per_unit: 9, %s}}]}"
		if _, err := rules.Parse([]quota.Source{{Name: name, Text: fmt.Sprintf(document, found[2], found[1])}}); err != nil {
			t.Error(err)
		}
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestRedisAuthFileLogsIn(t *testing.T) {
	r := redistest.Run(t)
	for _, words := range []string{"ACL SETUSER ann on >a:b ~* +@all", "ACL SETUSER few on >pw ~* +@all -zadd",
		"ACL SETUSER default >only"} {
		if _, err := r.Do(strings.Fields(words)...); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(t.TempDir(), "auth")
	t.Setenv("REDIS_URL", r.Addr())
	t.Setenv("REDIS_AUTH_FILE", file)
	for _, tc := range []struct {
		text, want string
		code       int
	}{
		{"only\n", "one server", cli.OK},
		{"  ann:a:b\n\n", "one server", cli.OK},
		{"ann:only", "authentication failed", cli.No},
		{"few:pw", "ACL SETUSER few +zadd", cli.No},
		{"ann:", "has no password", cli.Usage},
		{"", "is empty", cli.Usage},
	} {
		writeFile(t, file, tc.text)
		code, stdout, stderr := run(t.Context(), "check-redis")
		if code != tc.code || !strings.Contains(stdout+stderr, tc.want) {
			t.Errorf("%q: want %d and %q, have %d:\n%s%s", tc.text, tc.code, tc.want, code, stdout, stderr)
		}
	}
}

func TestRedisAuthFileIsReread(t *testing.T) {
	file := filepath.Join(t.TempDir(), "auth")
	writeFile(t, file, "ann:first\n")
	t.Setenv("REDIS_URL", "r:1")
	t.Setenv("REDIS_AUTH_FILE", file)
	o := defaults()
	s := settings.New(&o)
	s.Translate(envoyproxy)
	attachRedis(new(cobra.Command), s, &o)
	if err := s.Load(); err != nil {
		t.Fatal(err)
	}
	access, err := o.Redis.access(tlsfiles.New(nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ reason, text, user, password string }{
		{"another user", "bob:second\n", "bob", "second"},
		{"in the middle of a write", "", "bob", "second"},
		{"no user", "third", "", "third"},
	} {
		writeFile(t, file, step.text)
		user, password := access.NextCredentials()
		if cmp.Or(user, access.Username) != step.user || password != step.password {
			t.Errorf("%s: have %q and %q", step.reason, user, password)
		}
	}
}

func TestRequestHeadersAreThreeNames(t *testing.T) {
	for list, want := range map[string]string{"a,b": "expected three names", "a,b,:path": `":path" is not a valid`} {
		if _, err := requestNames(strings.Split(list, ",")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, have %v", list, want, err)
		}
	}
}
