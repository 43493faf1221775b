package identity_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
)

func certificateOfAnn() *x509.Certificate {
	id := identity.ID{Domain: "test", Role: identity.Operator, Scope: "shop", Name: "ann"}
	return &x509.Certificate{
		URIs: []*url.URL{id.URI()}, SerialNumber: big.NewInt(0xF1C9A), NotAfter: time.Now().Add(time.Hour),
	}
}

func load(r *identity.Revocations, text string) error {
	return r.Load(func() (string, error) { return text, nil })
}

func TestEntriesOfARevocationList(t *testing.T) {
	type outcome struct{ revokes, invalid bool }
	for want, texts := range map[outcome][]string{
		{revokes: true}: {
			"operator/shop/ann", "\uFEFF# leavers\r\n\r\n operator/shop/ann # May\r\n", "serial=0F1C9A", "0f:1c:9a",
			"0xf1c9a", "serial: 0F1C9A", "spiffe://test/quorate/operator/shop/ann",
		},
		{}: {"", "operator/ann", "operator/shop", "#operator/shop/ann", "spiffe://other/quorate/operator/shop/ann", "1C9A"},
		{invalid: true}: {
			"ada", "operator-shop-ann.crt", "operator/shop/*", "reader/a, reader/b", "123456789012345678901234567890123456789",
		},
		{revokes: true, invalid: true}: {"typo\noperator/shop/ann"},
	} {
		for _, text := range texts {
			r := new(identity.Revocations)
			err := load(r, text)
			if have := (outcome{errors.Is(r.Check(certificateOfAnn()), identity.ErrRevoked), err != nil}); have != want {
				t.Errorf("%q: have %+v (%v), want %+v", text, have, err, want)
			}
		}
	}
}

func FuzzAnInvalidListRestoresNoAccess(f *testing.F) {
	f.Add("serial=0x:\nreader/a")
	f.Fuzz(func(t *testing.T, text string) {
		r := new(identity.Revocations)
		load(r, "operator/shop/ann")
		if load(r, text) != nil && r.Check(certificateOfAnn()) == nil {
			t.Error("ann has access again")
		}
	})
}

func TestAnHTTPConnectionDoesNotOutliveItsCertificate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &http.Server{TLSConfig: new(tls.Config), Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})}
		var none *identity.Revocations
		none.GuardHTTP(s, func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusForbidden) })
		req := httptest.NewRequestWithContext(s.ConnContext(t.Context(), nil), http.MethodGet, "https://a/", nil)
		req.TLS.PeerCertificates = []*x509.Certificate{certificateOfAnn()}
		for _, step := range []struct {
			after      time.Duration
			status     int
			connection string
		}{{9 * time.Minute, 200, ""}, {2 * time.Minute, 200, "close"}, {50 * time.Minute, 403, "close"}} {
			time.Sleep(step.after)
			have := httptest.NewRecorder()
			s.Handler.ServeHTTP(have, req)
			if have.Code != step.status || have.Header().Get("Connection") != step.connection {
				t.Errorf("%+v: have %d, %v", step, have.Code, have.Header())
			}
		}
	})
}
