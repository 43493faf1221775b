package grpclimit

import (
	"testing"

	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/regional/caller"
)

func TestAPIKeyIsADigest(t *testing.T) {
	call := Call{Context: metadata.NewIncomingContext(t.Context(), metadata.Pairs("x-api-key", "secret"))}
	// printf %s secret | sha256sum | cut -c1-32
	if have, err := APIKey("api_key", "x-api-key", caller.Refuse).Value(call); have != "2bb80d537b1da3e38bd30361aa855686" || err != nil {
		t.Errorf("have %q, %v", have, err)
	}
}
