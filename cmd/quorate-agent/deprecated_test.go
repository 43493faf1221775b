package main

import (
	"context"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/internal/tlsfiles/tlsfilestest"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
)

var withoutPorts = []string{"--region", "eu", "--redis", "embedded", "--grpc-addr", "127.0.0.1:0", "--http-addr", "", "--admin-addr", "", "--drain", "100ms"}

func TestDeprecatedTLSReachesACoordinatorWithoutIdentity(t *testing.T) {
	files := tlsfilestest.Anonymous(t, "127.0.0.1")
	mutual, err := tlsfiles.New(slog.New(slog.DiscardHandler)).Server(files)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, called := context.WithTimeout(t.Context(), time.Minute)
	defer called()
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(mutual)), grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
		called()
		return nil
	}))
	defer server.Stop()
	go server.Serve(l)

	log := new(buffer)
	args := slices.Concat(withoutPorts, tlsfilestest.Flags("--coordinator-tls", files), []string{"--coordinators", l.Addr().String()})
	if code := cli.Run(ctx, command(), args, io.Discard, log); code != cli.OK || ctx.Err() != context.Canceled {
		t.Errorf("the agent has not called the coordinator: have %d\n%s", code, log)
	}
}

func TestDeprecatedTLSChecksAnIdentityIfThereIsOne(t *testing.T) {
	ca := identitytest.New(t)
	files := tlsfiles.Files{CA: ca.Cert}
	files.Cert, files.Key = ca.Files("agent/us/us-1")
	old := tlsfilestest.Flags("--coordinator-tls", files)
	for want, args := range map[string][]string{
		"is the certificate of agent us-1 of region us": old,
		"both be set; remove coordinator_tls_*":         slices.Concat(old, tlsfilestest.Flags("--tls", files)),
	} {
		if code, _, stderr := run(t.Context(), slices.Concat(withoutPorts, args)...); code != cli.Usage || !strings.Contains(stderr, want) {
			t.Errorf("have %d %s, want it to say %q", code, stderr, want)
		}
	}
}
