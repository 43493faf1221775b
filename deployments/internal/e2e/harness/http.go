package harness

import (
	"errors"
	"io"
	"net/http"
	"testing"
)

// Response is an HTTP response that has been read.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Get sends a request with header fields, each a name and a value.
func Get(t testing.TB, url string, fields ...string) Response {
	t.Helper()
	return Send(t, http.MethodGet, url, fields...)
}

// Send is Get with another method.
func Send(t testing.TB, method, url string, fields ...string) Response {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	Must(t, err)
	for i := 0; i < len(fields); i += 2 {
		req.Header.Set(fields[i], fields[i+1])
	}
	resp, err := http.DefaultClient.Do(req)
	Must(t, err)
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusSwitchingProtocols {
		return Response{Status: resp.StatusCode, Header: resp.Header}
	}
	body, err := io.ReadAll(resp.Body)
	Must(t, err)
	return Response{resp.StatusCode, resp.Header, string(body)}
}

// AwaitReady waits until the agent at a URL is ready.
func AwaitReady(t testing.TB, url string) {
	t.Helper()
	Await(t, url+" is ready", func() error {
		resp, err := http.Get(url + "/readyz")
		if err != nil {
			return err
		}
		defer resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			return errors.New(resp.Status)
		}
		return nil
	})
}
