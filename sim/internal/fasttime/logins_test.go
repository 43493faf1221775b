package fasttime

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"
)

const clientToken = "a-token-of-the-login-service-0123456789"

// localFirstLogins returns the recipe for logins in its local-first form.
func localFirstLogins(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../../deployments/rules/logins.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Replace(string(text), "{enforcement: strict}", "{enforcement: local_first}", 1)
}

// post calls a region's first agent from its own host.
func (w *world) post(region, route, body string) (status int, reservation string) {
	w.t.Helper()
	host := w.regions[region].agents[0].name
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		return w.transport.dial(ctx, host, address)
	}
	req, err := http.NewRequest(http.MethodPost, "http://"+host+":8080"+route, strings.NewReader(body))
	if err != nil {
		w.t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+clientToken)
	resp, err := (&http.Transport{DialContext: dial, DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		w.t.Fatal(err)
	}
	defer resp.Body.Close()
	var answer struct{ Reservation string }
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
		w.t.Fatal(err)
	}
	return resp.StatusCode, answer.Reservation
}

// tryPassword returns the reservation of a login attempt, empty if it is denied. Each region has one office address.
func (w *world) tryPassword(region, login string) string {
	w.t.Helper()
	const check = `{"domain":"logins","descriptors":[{"login":%q},{"remote_address":%q}],"reserve":true}`
	_, reservation := w.post(region, "/v1/check", fmt.Sprintf(check, login, "office-"+region))
	return reservation
}

// logIn fails the test if a correct login is denied.
func (w *world) logIn(when, region, login string) {
	w.t.Helper()
	reservation := w.tryPassword(region, login)
	if reservation == "" {
		w.t.Fatalf("%s: %s is denied in %s", when, login, region)
	}
	status, _ := w.post(region, "/v1/settle", fmt.Sprintf(`{"reservation":%q,"actual":0}`, reservation))
	if status != http.StatusOK && status != http.StatusAccepted {
		w.t.Fatalf("%s: the refund in %s has the status %d", when, region, status)
	}
}

// guesses returns how many of ten wrong passwords are looked at.
func (w *world) guesses(region, login string) (n int) {
	w.t.Helper()
	for range 10 {
		if w.tryPassword(region, login) != "" {
			n++
		}
	}
	return n
}

func TestLocalFirstDeniesNoCorrectLogin(t *testing.T) {
	t.Parallel()
	runVisitors(t, 5, localFirstLogins(t), func(w *world, names []string) {
		// In each phase, regular users and offices have more logins than their limits.
		phase := func(when string) {
			for i := range 11 {
				for _, region := range names {
					w.logIn(when, region, "regular of "+region)
					w.logIn(when, region, fmt.Sprint("new user ", i, " of ", region, " ", when))
				}
				w.logIn(when, names[i%len(names)], "traveller")
				time.Sleep(2 * time.Second)
			}
		}
		phase("at first")
		w.kill(w.leader())
		phase("through an election")

		w.cut("ap", true)
		phase("with a lost region")
		w.cut("ap", false)

		w.regions["eu"].redis.stop()
		phase("without Redis")
		if have := w.guesses("eu", "victim"); have != 5 {
			t.Errorf("without Redis, an attacker has %d guesses, want 5", have)
		}
		w.regions["eu"].redis.restore()
		phase("afterwards")
		if have := w.guesses("eu", "victim"); have != 0 {
			t.Errorf("with Redis back, the attacker has %d more guesses", have)
		}
	})
}
