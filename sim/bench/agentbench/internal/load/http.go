package load

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/quorate/quorate/regional/client"
)

// httpClient asks an agent through quorate's Go client.
type httpClient struct {
	client    *client.Client
	transport *http.Transport
	reserves  bool
}

// HTTP returns a client of /v1/check with JSON bodies, for the requests of one domain. If reserves is set, each request
// reserves 2, and then settles at 1.
func HTTP(addr, domain, token string, reserves bool) (Client, error) {
	transport := &http.Transport{MaxIdleConnsPerHost: 1000}
	c, err := client.New(client.Config{
		URL: "http://" + addr, Domain: domain, Token: token, OnFailure: client.Deny, Timeout: time.Minute,
		Transport: transport,
	})
	return &httpClient{c, transport, reserves}, err
}

func (h *httpClient) Ask(ctx context.Context, _ int, r Request) (Answer, error) {
	var req client.Request
	for _, e := range r.Entries {
		req.Descriptors = append(req.Descriptors, client.Descriptor{e.Key: e.Value})
	}
	d, err := h.decide(ctx, req)
	switch {
	case err != nil || d.Failure != nil:
		return 0, cmp.Or(err, d.Failure)
	case !d.Allowed:
		return Denied, nil
	case len(d.Unmatched) > 0:
		return Unlimited, nil
	}
	return Admitted, nil
}

func (h *httpClient) decide(ctx context.Context, req client.Request) (client.Decision, error) {
	if !h.reserves {
		return h.client.Check(ctx, req)
	}
	d, err := h.client.Reserve(ctx, req, 2)
	if err != nil || !d.Allowed {
		return d, err
	}
	s, err := h.client.Settle(ctx, d.Reservation, 1)
	if err == nil && s.Outcome != "settled" {
		err = fmt.Errorf("a settlement has the outcome %q", s.Outcome)
	}
	return d, err
}

func (h *httpClient) Close() error {
	h.transport.CloseIdleConnections()
	return nil
}
