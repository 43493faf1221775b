package rpc

import (
	"cmp"
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity"
)

// checkRevoked refuses a revoked caller. If a coordinator forwards the call, the certificate is that coordinator's, and
// id is the original caller.
func (s *Server) checkRevoked(ctx context.Context, id identity.ID) error {
	revoked := s.cfg.Revoked
	if err := cmp.Or(revoked.Check(identity.Chain(connection(ctx))...), revoked.CheckID(id)); err != nil {
		return status.Error(codes.PermissionDenied, err.Error())
	}
	return nil
}

// revocable returns a stream that fails at its first message after the caller is revoked.
func (s *Server) revocable(stream grpc.ServerStream) grpc.ServerStream {
	if s.cfg.Revoked == nil {
		return stream
	}
	id, _ := s.caller(stream.Context()) // permit has already rejected callers without an identity
	return revocableStream{stream, func() error { return s.checkRevoked(stream.Context(), id) }}
}

type revocableStream struct {
	grpc.ServerStream
	check func() error
}

func (s revocableStream) SendMsg(m any) error {
	if err := s.check(); err != nil {
		return err
	}
	return s.ServerStream.SendMsg(m)
}

func (s revocableStream) RecvMsg(m any) error {
	if err := s.ServerStream.RecvMsg(m); err != nil {
		return err
	}
	return s.check()
}
