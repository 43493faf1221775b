// Package webhook delivers events to a receiver, signed according to Standard Webhooks. Delivery is at least once, and
// unordered.
package webhook

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/quorate/quorate/coordinator/transport/dns"
	"github.com/quorate/quorate/coordinator/transport/keepalive"
)

const (
	// attemptTimeout is the timeout of one delivery attempt.
	attemptTimeout = 15 * time.Second
	// minSecretBytes is the shortest secret that the standard allows.
	minSecretBytes = 24
)

// Endpoint is a client for one webhook receiver. It is safe for concurrent use.
type Endpoint struct {
	url     string
	signers []*standard.Webhook
	client  *http.Client
}

// NewEndpoint validates the URL and the whitespace-separated secrets. Events are signed with every secret, to allow
// rotation. Errors never include the secrets or the URL, which may contain a token.
func NewEndpoint(address, secrets string) (*Endpoint, error) {
	const hint = "generate one with `echo whsec_$(openssl rand -base64 32)`"
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return nil, errors.New("webhook-url: specify a URL like https://billing.example.com/quorate")
	case strings.TrimSpace(secrets) == "":
		return nil, errors.New("webhook-secret: missing, specify the secret that the receiver uses to verify events; " +
			hint)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost = maxInFlight
	transport.DialContext = dns.System().Dialer(dial)
	e := &Endpoint{url: address, client: &http.Client{
		Transport: transport, Timeout: attemptTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	for secret := range strings.FieldsSeq(secrets) {
		key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
		if err != nil || len(key) < minSecretBytes {
			return nil, fmt.Errorf("webhook-secret: must be whsec_ followed by at least %d bytes in base64; %s", minSecretBytes,
				hint)
		}
		signer, _ := standard.NewWebhookRaw(key) // fails only for an empty key
		e.signers = append(e.signers, signer)
	}
	return e, nil
}

// dial has its own timeout, because the transport goes on dialing after the attempt has ended.
func dial(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	return keepalive.Dial(ctx, network, address)
}

// Post sends one event. It returns a *Refusal for a non-2xx response.
func (e *Endpoint) Post(ctx context.Context, id string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	now := time.Now()
	signatures := make([]string, len(e.signers))
	for i, s := range e.signers {
		signatures[i], err = s.Sign(id, now, body)
		if err != nil {
			return fmt.Errorf("sign: %w", err)
		}
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "quorate-coordinator")
	req.Header.Set(standard.HeaderWebhookID, id)
	req.Header.Set(standard.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	req.Header.Set(standard.HeaderWebhookSignature, strings.Join(signatures, " "))
	resp, err := e.client.Do(req)
	if err != nil {
		return withoutURL(err)
	}
	defer resp.Body.Close()
	_, _ = io.CopyN(io.Discard, resp.Body, 64<<10) // drain, so that the connection can be reused
	if resp.StatusCode/100 != 2 {
		return &Refusal{Status: resp.StatusCode, RetryAfter: retryAfter(resp.Header, time.Now())}
	}
	return nil
}

// Close closes idle connections.
func (e *Endpoint) Close() { e.client.CloseIdleConnections() }

func withoutURL(err error) error {
	if urlErr, ok := errors.AsType[*url.Error](err); ok {
		return urlErr.Err
	}
	return err
}
