package access

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"math/big"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/regional/enforce"
)

func certificate(name string) *x509.Certificate {
	uri, _ := url.Parse("spiffe://" + name)
	return &x509.Certificate{URIs: []*url.URL{uri}, SerialNumber: big.NewInt(1)}
}

func TestWhoMayCheckAndRefundInTheDomainShop(t *testing.T) {
	list := new(identity.Revocations)
	list.Load(func() (string, error) { return "client/gone", nil })
	p := New(Config{
		Tokens: func() string { return "old\nnew" }, HasTLS: true, TrustDomain: "prod", Revoked: list,
		Sample: func(time.Time) (int, bool) { return 0, true },
		Logger: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry(),
	})
	for _, tt := range []struct {
		who, ca, token  string
		checks, refunds bool
	}{
		{"prod/quorate/operator/ann", "prod", "", true, true},
		{"prod/quorate/client/app", "prod", "", true, true},
		{"prod/quorate/client/gone", "prod", "new", false, false},
		{"prod/quorate/agent/us/us-1", "prod", "", true, false},
		{"prod/quorate/reader/bob", "prod", "old\nnew", true, false},
		{"prod/quorate/reader/bob", "prod", "old", true, true},
		{"prod/quorate/operator/shop/ci", "prod", "", true, true},
		{"prod/quorate/support/shop/bob", "prod", "", true, false},
		{"prod/quorate/operator/pay/ci", "prod", "", false, false},
		{"prod/quorate/operator/pay/ci", "prod", "new", true, true},
		{"staging/quorate/operator/ann", "prod", "", true, false},
		{"staging/quorate/client/app", "", "", true, false},
		{"apps/quorate/operator/ann", "apps", "", true, true},
		{"mesh/ns/shop/sa/gateway", "", "", true, true},
	} {
		state := tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{certificate(tt.who), certificate(tt.ca)}}}
		ctx := peer.NewContext(t.Context(), &peer.Peer{AuthInfo: credentials.TLSInfo{State: state}})
		ctx = metadata.NewIncomingContext(ctx, metadata.Pairs("authorization", "Bearer "+tt.token))
		for refund, allowed := range map[bool]bool{false: tt.checks, true: tt.refunds} {
			if err := p.Authorize(ctx, "shop", refund); errors.Is(err, enforce.ErrGiveBack) == allowed {
				t.Errorf("%+v, refund %t: have %v", tt, refund, err)
			}
		}
	}
}

func TestLinesOfATokenFile(t *testing.T) {
	for text, want := range map[string][]string{
		" \n":                   nil,
		"#a b\n":                {"#a b"},
		"\uFEFFa \r\n\r\nb\r\n": {"a", "b"},
		"# until May\na\n#b":    {"a"},
	} {
		if have := parseTokens(text); !slices.Equal(have, want) {
			t.Errorf("%q: have %q, want %q", text, have, want)
		}
	}
}
