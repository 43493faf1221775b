package agentbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/envoyrls"
	"github.com/quorate/quorate/regional/httpapi"
)

// serveEmpty runs the agent's own servers with handlers that decide nothing. With the default options of gRPC it would
// cost more than an agent, and be no floor.
func serveEmpty(ctx context.Context, out io.Writer) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("open port: %w", err)
	}
	web, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return errors.Join(fmt.Errorf("open port: %w", err), l.Close())
	}
	defer func() { _ = web.Close() }()
	nothing := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	go func() { _ = httpapi.NewServer(nothing, slog.New(slog.DiscardHandler)).Serve(web) }() // until web is closed
	s := envoyrls.New(envoyrls.Config{
		Decide: func(context.Context, enforce.Request, *enforce.Decision) error { return nil },
	})
	context.AfterFunc(ctx, func() { s.Stop(ctx) })
	ports{grpc: l.Addr().String(), http: web.Addr().String()}.announce(out)
	return s.Serve(l)
}
