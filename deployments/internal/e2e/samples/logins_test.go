package samples

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	commonv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// loginSite is a coordinator and an agent with rules/logins.yaml.
type loginSite struct {
	*testing.T
	host string
}

const loginToken = "a-token-of-the-login-service-0123456789"

func startLoginSite(t *testing.T) loginSite {
	host := fmt.Sprintf("127.%d.%d.64", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff) // with all ports free
	harness.Background(t, os.Environ(), "quorate-coordinator", "--node", "n1", "--data-dir", t.TempDir(),
		"--regions", "us=1",
		"--initial-cluster", "n1="+host+":7601", "--raft-addr", host+":7601", "--grpc-addr", host+":7600",
		"--admin-addr", "")
	harness.Background(t, append(os.Environ(), "QUORATE_CLIENT_TOKEN="+loginToken), "quorate-agent", "--region", "us",
		"--coordinators", host+":7600", "--redis", "redis://"+redistest.Run(t).Addr(), "--redis-timeout", "10s",
		"--http-addr", host+":8080", "--grpc-addr", host+":8081", "--admin-addr", host+":6070")
	s := loginSite{t, host}
	s.prints("", "rules", "apply", "--yes", "rules/logins.yaml")
	s.awaitLogin("first@example.com", true)
	return s
}

// prints runs quoratectl until it succeeds and prints a text.
func (s loginSite) prints(want string, args ...string) {
	s.Helper()
	args = append(args, "--endpoints", s.host+":7600")
	harness.Await(s.T, "quoratectl prints "+want, func() error {
		out, err := exec.Command(filepath.Join(harness.Binaries(s.T), "quoratectl"), args...).CombinedOutput()
		if err != nil || !strings.Contains(string(out), want) {
			return fmt.Errorf("%s: %w", out, err)
		}
		return nil
	})
}

func (s loginSite) post(route, body string) (status int, reservation string) {
	req, err := http.NewRequest(http.MethodPost, "http://"+s.host+":8080"+route, strings.NewReader(body))
	if err != nil {
		s.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+loginToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, ""
	}
	defer resp.Body.Close()
	var answer struct{ Reservation string }
	_ = json.NewDecoder(resp.Body).Decode(&answer) // a denial has none
	return resp.StatusCode, answer.Reservation
}

// tries does what the recipe says, and reports whether the password was looked at.
func (s loginSite) tries(login, address string, isRight bool) bool {
	s.Helper()
	const check = `{"domain":"logins","descriptors":[{"login":%q},{"remote_address":%q}],"reserve":true}`
	status, reservation := s.post("/v1/check", fmt.Sprintf(check, login, address))
	if status != http.StatusOK || reservation == "" {
		return false
	}
	if isRight {
		settlement := fmt.Sprintf(`{"reservation":%q,"actual":0}`, reservation)
		if status, _ := s.post("/v1/settle", settlement); status != http.StatusOK {
			s.Fatalf("the settlement has the status %d", status)
		}
	}
	return true
}

func (s loginSite) awaitLogin(login string, want bool) {
	s.Helper()
	harness.Await(s.T, fmt.Sprintf("%q may log in: %t", login, want), func() error {
		if s.tries(login, "192.0.2.1", true) != want {
			return errors.New("not yet")
		}
		return nil
	})
}

// fails has a wrong password looked at. A busy machine can be late with a lease, so it tries again.
func (s loginSite) fails(login, address string) {
	s.Helper()
	harness.Await(s.T, fmt.Sprintf("%q may try a password", login), func() error {
		if !s.tries(login, address, false) {
			return errors.New("it is denied")
		}
		return nil
	})
}

func (s loginSite) envoyIsTold(login string) ratelimitv3.RateLimitResponse_Code {
	conn, err := grpc.NewClient(s.host+":8081", grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		s.Fatal(err)
	}
	defer conn.Close()
	entries := []*commonv3.RateLimitDescriptor_Entry{{Key: "login", Value: login}}
	resp, err := ratelimitv3.NewRateLimitServiceClient(conn).ShouldRateLimit(s.Context(), &ratelimitv3.RateLimitRequest{
		Domain: "logins", Descriptors: []*commonv3.RateLimitDescriptor{{Entries: entries}},
	})
	if err != nil {
		s.Fatal(err)
	}
	return resp.GetOverallCode()
}

func TestTheRecipeForLogins(t *testing.T) {
	t.Parallel()
	s := startLoginSite(t)
	for range 25 { // more than both limits
		s.awaitLogin("Zoë@example.com", true)
	}

	spellings := []string{
		"zoë@example.com", "ZOË@EXAMPLE.COM", " zoë@example.com\t", "zoe\u0308@example.com", "ｚoë@example.com",
	}
	for i, login := range spellings {
		s.fails(login, fmt.Sprint("198.51.100.", i))
	}
	if s.tries("Zoë@Example.com", "198.51.100.99", false) {
		t.Error("a sixth spelling may try a password")
	}
	if code := s.envoyIsTold("zOË@example.com "); code != ratelimitv3.RateLimitResponse_OVER_LIMIT {
		t.Errorf("Envoy is told %s", code)
	}

	for i := range 20 {
		s.fails(fmt.Sprintf("user%d@example.com", i), "203.0.113.7")
	}
	if s.tries("another@example.com", "203.0.113.7", false) {
		t.Error("one address may try a 21st name")
	}

	s.prints("login=zoë@example.com", "explain", "--domain", "logins", "login=ZOË@example.com")
	s.prints("", "limits", "reset", "--domain", "logins", "login=Zoë@example.COM")
	s.awaitLogin("zoë@example.com", true)
	s.prints("", "block", "--domain", "logins", "login=ZOË@example.com")
	s.awaitLogin("Zoë@example.com ", false)
	s.prints("", "unblock", "--domain", "logins", "login=zoë@EXAMPLE.com")
	s.awaitLogin("Zoë@example.com ", true)
	s.prints("", "limits", "set", "--domain", "logins", "login=Zoë@example.com", "0/hour", "--for", "1h")
	s.awaitLogin("ZOË@example.com", false)
	s.prints("would erase", "customers", "erase", "--dry-run", "--domain", "logins", "login=zoë@example.com")
	s.prints("", "customers", "erase", "--yes", "--domain", "logins", "login=zOë@example.com")
	s.prints("have no data", "customers", "erase", "--dry-run", "--domain", "logins", "login=zoë@example.com")
}
