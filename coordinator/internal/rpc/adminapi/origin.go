package adminapi

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxMessage is the longest message of an edit, in characters.
	maxMessage = 500
	// maxWho is the longest name of a client without a certificate, in characters.
	maxWho = 100
)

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
func (s *Service) origin(ctx context.Context, change, message string) (ledger.Origin, error) {
	if n := len([]rune(message)); n > maxMessage {
		return ledger.Origin{},
			fmt.Errorf("%w: the message has %d characters; the maximum is %d", ledger.ErrInvalid, n, maxMessage)
	}
	who, proven := s.who(ctx)
	return ledger.Origin{
		Time: rpc.WallClock(), Who: who, Proven: proven, Message: billing.OneLine(message), Change: change,
	}, nil
}

// who returns the caller's name: by the certificate, or without TLS what the client says.
func (s *Service) who(ctx context.Context) (name string, proven bool) {
	if s.callers.TLS {
		if id, err := s.callers.Identify(ctx); err == nil {
			return id.Path(), true
		}
	}
	said := []rune(billing.OneLine(strings.Join(metadata.ValueFromIncomingContext(ctx, quoratev1.UserHeader), " ")))
	if len(said) == 0 {
		return "unknown", false
	}
	return string(said[:min(len(said), maxWho)]), false
}
