package load

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"strings"
)

// httpClient asks over HTTP/1.1. It keeps its connections, so there is about one for each caller.
type httpClient struct {
	transport *http.Transport
	request   func(context.Context, Request) (*http.Request, error)
	// limited reports whether a reply names a limit.
	limited func(header http.Header, body []byte) bool
}

func keepAlive() *http.Transport {
	return &http.Transport{MaxIdleConnsPerHost: math.MaxInt, DisableCompression: true}
}

// Check returns a client of an agent's GET /v1/check.
func Check(addr string) Client {
	return httpClient{
		transport: keepAlive(),
		request: func(ctx context.Context, r Request) (*http.Request, error) {
			query := "domain=" + url.QueryEscape(r.Domain)
			for i, e := range r.Entries {
				pair := url.QueryEscape(e.Key) + "=" + url.QueryEscape(e.Value)
				if i > 0 {
					pair = "descriptor=" + url.QueryEscape(pair)
				}
				query += "&" + pair
			}
			return http.NewRequestWithContext(ctx, http.MethodGet, "http://"+addr+"/v1/check?"+query, nil)
		},
		limited: func(header http.Header, _ []byte) bool { return header.Get("X-RateLimit-Limit") != "" },
	}
}

// JSON returns a client of POST /json, the HTTP route of envoyproxy/ratelimit.
func JSON(addr string) Client {
	return httpClient{
		transport: keepAlive(),
		request: func(ctx context.Context, r Request) (*http.Request, error) {
			descriptors := make([]string, len(r.Entries))
			for i, e := range r.Entries {
				descriptors[i] = fmt.Sprintf(`{"entries":[{"key":%q,"value":%q}]}`, e.Key, e.Value)
			}
			body := fmt.Sprintf(`{"domain":%q,"descriptors":[%s]}`, r.Domain, strings.Join(descriptors, ","))
			req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+addr+"/json", strings.NewReader(body))
			if err == nil {
				req.Header.Set("Content-Type", "application/json")
			}
			return req, err
		},
		limited: func(_ http.Header, body []byte) bool { return bytes.Contains(body, []byte(`"currentLimit"`)) },
	}
}

func (c httpClient) Ask(ctx context.Context, _ int, r Request) (Answer, error) {
	req, err := c.request(ctx, r)
	if err != nil {
		return 0, err
	}
	reply, err := c.transport.RoundTrip(req)
	if err != nil {
		return 0, err
	}
	defer func() { _ = reply.Body.Close() }()
	switch body, err := io.ReadAll(reply.Body); {
	case err != nil:
		return 0, err
	case reply.StatusCode == http.StatusTooManyRequests:
		return Denied, nil
	case reply.StatusCode != http.StatusOK:
		return 0, fmt.Errorf("the reply is %s: %s", reply.Status, bytes.TrimSpace(body))
	case !c.limited(reply.Header, body):
		return Unlimited, nil
	default:
		return Admitted, nil
	}
}

func (c httpClient) Close() error {
	c.transport.CloseIdleConnections()
	return nil
}
