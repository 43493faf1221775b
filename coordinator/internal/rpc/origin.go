package rpc

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxMessage is the longest message of an edit, in characters.
	maxMessage = 500
	// maxWho is the longest name of a client without a certificate, in characters.
	maxWho = 100
)

// WallClock returns the time for people, as text. The coordinator reads the wall clock only in this file, and
// only the end of temporary limits and blocks depends on it.
func WallClock() string { return time.Now().UTC().Format(time.RFC3339) }

// UnixTime returns the time by the wall clock.
func UnixTime() quota.Micros { return quota.Micros(time.Now().UnixMicro()) }

// wallText returns a time as WallClock does, and wallTime reads such a text. It returns nil for any other.
func wallText(at *timestamppb.Timestamp) string { return at.AsTime().Format(time.RFC3339) }

func wallTime(text string) *timestamppb.Timestamp {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return nil
	}
	return timestamppb.New(at)
}

// origin says who makes an edit now, and why.
func (s *Server) origin(ctx context.Context, change, message string) (ledger.Origin, error) {
	if n := len([]rune(message)); n > maxMessage {
		return ledger.Origin{},
			fmt.Errorf("%w: the message has %d characters; the maximum is %d", ledger.ErrInvalid, n, maxMessage)
	}
	who, proven := s.who(ctx)
	return ledger.Origin{Time: WallClock(), Who: who, Proven: proven, Message: oneLine(message), Change: change}, nil
}

// who returns the caller's name: by the certificate, or without TLS what the client says.
func (s *Server) who(ctx context.Context) (name string, proven bool) {
	if s.cfg.TLS != nil {
		if id, err := s.caller(ctx); err == nil {
			return id.Path(), true
		}
	}
	said := []rune(oneLine(strings.Join(metadata.ValueFromIncomingContext(ctx, quoratev1.UserHeader), " ")))
	if len(said) == 0 {
		return "unknown", false
	}
	return string(said[:min(len(said), maxWho)]), false
}

func oneLine(text string) string { return billing.OneLine(text) }
