// Package webhook sends events to a receiver, signed as Standard Webhooks has it, each at least once and in no particular order.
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

	"github.com/quorate/quorate/coordinator/dns"
)

const (
	// answerWithin bounds one try.
	answerWithin = 15 * time.Second
	// leastSecret is the shortest secret that the standard allows, in bytes.
	leastSecret = 24
)

// Endpoint is a receiver. It is safe for concurrent use.
type Endpoint struct {
	url     string
	signers []*standard.Webhook
	client  *http.Client
}

// NewEndpoint checks the address and the secrets, which are separated by white space. Each signs every event, so that a receiver can
// change from one to the next. No error shows them, or the address: it can have a token.
func NewEndpoint(address, secrets string) (*Endpoint, error) {
	const generate = "generate one with `echo whsec_$(openssl rand -base64 32)`"
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return nil, errors.New("webhook-url: specify a URL like https://billing.example.com/quorate")
	case strings.TrimSpace(secrets) == "":
		return nil, errors.New("webhook-secret: missing, specify the secret that the receiver uses to verify events; " +
			generate)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.MaxIdleConnsPerHost = atOnce
	transport.DialContext = dns.System().Dialer((&net.Dialer{Timeout: answerWithin}).DialContext)
	e := &Endpoint{url: address, client: &http.Client{
		Transport: transport, Timeout: answerWithin, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	for secret := range strings.FieldsSeq(secrets) {
		key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(secret, "whsec_"))
		if err != nil || len(key) < leastSecret {
			return nil, fmt.Errorf("webhook-secret: must be whsec_ followed by at least %d bytes in base64; %s", leastSecret,
				generate)
		}
		signer, _ := standard.NewWebhookRaw(key) // which fails only for an empty key
		e.signers = append(e.signers, signer)
	}
	return e, nil
}

// Post sends one event. An answer without a status of 2xx is a *Refusal.
func (e *Endpoint) Post(ctx context.Context, id string, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	now, signatures := time.Now(), make([]string, len(e.signers))
	for i, s := range e.signers {
		if signatures[i], err = s.Sign(id, now, body); err != nil {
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
	_, _ = io.CopyN(io.Discard, resp.Body, 64<<10) // so that the connection is used again
	if resp.StatusCode/100 != 2 {
		return &Refusal{Status: resp.StatusCode, RetryAfter: retryAfter(resp.Header, time.Now())}
	}
	return nil
}

// Close closes the connections that are not in use.
func (e *Endpoint) Close() { e.client.CloseIdleConnections() }

func withoutURL(err error) error {
	if with, ok := errors.AsType[*url.Error](err); ok {
		return with.Err
	}
	return err
}
