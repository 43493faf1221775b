package httplimit

import (
	"errors"
	"net/http"
	"testing"

	"github.com/quorate/quorate/regional/caller"
)

func TestAPIKeyIsADigest(t *testing.T) {
	const digest = "2bb80d537b1da3e38bd30361aa855686" // printf %s secret | sha256sum | cut -c1-32
	key := APIKey("api_key", "X-Api-Key", caller.Skip)
	if key.Name != "api_key" || key.Missing != caller.Skip {
		t.Errorf("have %+v", key)
	}
	for _, tt := range []struct {
		values []string
		want   string
		err    error
	}{{[]string{"secret"}, digest, nil}, {nil, "", nil}, {[]string{"a", "b"}, "", caller.ErrMany}} {
		if have, err := key.Value(&http.Request{Header: http.Header{"X-Api-Key": tt.values}}); have != tt.want || !errors.Is(err, tt.err) {
			t.Errorf("%q: have %q, %v", tt.values, have, err)
		}
	}
}
