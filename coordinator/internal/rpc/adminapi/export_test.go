package adminapi

import (
	"context"
	"testing"

	"go.uber.org/goleak"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// These are for the tests that need a server, and so are in package adminapi_test.
const (
	MaxMessage = maxMessage
	MaxWho     = maxWho
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Flush is Service.flush with some books.
func Flush(ctx context.Context, books rpc.Books, lines usage.Set) error {
	return (&Service{cfg: Config{Books: books}}).flush(ctx, lines)
}

// Announce is announce for a service with these books.
func Announce(ctx context.Context, books rpc.Books, lines usage.Set) {
	(&Service{cfg: Config{Books: books}}).announce(ctx, lines)
}
