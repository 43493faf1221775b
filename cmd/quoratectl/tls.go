package main

import (
	"log/slog"
	"time"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
)

// tlsFiles names PEM files. Without files, quoratectl does not use TLS.
type tlsFiles struct {
	Cert string `key:"tls_cert" usage:"PEM client certificate, from quoratectl certs issue; enables mTLS"`
	Key  string `key:"tls_key" usage:"PEM private key of that certificate"`
	CA   string `key:"tls_ca" usage:"PEM CA certificate that verifies the coordinators"`
}

// credentials also returns when the certificates in the files expire.
func (f tlsFiles) credentials() (credentials.TransportCredentials, map[string]time.Time, error) {
	files := tlsfiles.New(slog.New(slog.DiscardHandler))
	_, client, err := files.Mutual(tlsfiles.Files(f))
	if err != nil {
		return nil, nil, cli.Fail(cli.Usage, err,
			"Pass --tls-cert, --tls-key and --tls-ca, or set QUORATE_TLS_CERT, QUORATE_TLS_KEY and QUORATE_TLS_CA.")
	}
	if client == nil {
		return insecure.NewCredentials(), nil, nil
	}
	return credentials.NewTLS(client), files.Expiry(), nil
}
