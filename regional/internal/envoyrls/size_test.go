package envoyrls

import (
	"bytes"
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
)

// in returns a field that holds a message or a text.
func in(number protowire.Number, m ...byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), m)
}

// allocated returns how many bytes f allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func admitAll(_ context.Context, r enforce.Request, d *enforce.Decision) error {
	*d = enforce.Decision{Statuses: make([]enforce.Status, len(r.Descriptors))}
	return nil
}

func TestRepeatedFieldsTakeNoMoreMemoryThanIsAllowed(t *testing.T) {
	const times, most = 500_000, 2 << 20
	many := func(m []byte) []byte { return bytes.Repeat(m, times) }
	for name, m := range map[string][]byte{
		"empty descriptors":         many(in(2)),
		"descriptors with an entry": many(in(2, in(1, in(1, []byte("user")...)...)...)),
		"descriptors with a cost":   many(in(2, in(3)...)),
		"descriptors with no limit": many(in(2, in(2)...)),
		"empty entries":             in(2, many(in(1))...),
		"entries with a key":        in(2, many(in(1, in(1, []byte("customer")...)...))...),
		"domains":                   many(in(1, []byte("shop.example")...)),
		"keys":                      in(2, in(1, many(in(1, []byte("customer")...))...)...),
		"values":                    in(2, in(1, many(in(2, []byte("somebody")...))...)...),
		"costs":                     in(2, many(in(3, 1<<3, 1))...),
		"limits":                    in(2, many(in(2, in(3)...))...),
	} {
		var c call
		var err error
		if have := allocated(func() { err = c.read(m) }); have > most || err != nil {
			t.Errorf("%s: want at most %d bytes, have %d and error %v", name, most, have, err)
		}
	}
}

func TestRepeatedFieldsInJSONAreCountedBeforeTheyAreRead(t *testing.T) {
	s, _ := start(t, Config{Decide: admitAll})
	many := strings.Repeat("{},", 300_000) + "{}"
	for name, text := range map[string]string{
		"descriptors":             `{"domain":"d","descriptors":[` + many + `]}`,
		"entries":                 `{"domain":"d","descriptors":[{"entries":[` + many + `]}]}`,
		"after brackets in texts": `{"domain":"\"]}\\","descriptors":[` + many + `]}`,
		"without an end":          `{"domain":"d","descriptors":[` + many,
	} {
		body := []byte(text)
		var err error
		have := allocated(func() { _, _, err = s.JSON(t.Context(), body) })
		if have > uint64(len(body)) || !errors.Is(err, enforce.ErrTooManyDescriptors) {
			t.Errorf("%s: want a refusal within %d bytes, have %d and error %v", name, len(body), have, err)
		}
	}
}

func TestTheLargestRequestIsDecidedAndALargerOneRefused(t *testing.T) {
	s, conn := start(t, Config{Decide: admitAll})
	full := bytes.Repeat(in(2, bytes.Repeat(in(1), 32)...), 255)
	for name, c := range map[string]struct {
		m    []byte
		want string
	}{
		"the largest":    {slices.Concat(full, in(2, bytes.Repeat(in(1), 32)...)), ""},
		"one entry more": {slices.Concat(full, in(2, bytes.Repeat(in(1), 33)...)), "at most 8192 are allowed in one request, and no rule matches more than 32 in one descriptor; got 8193"},
		"one descriptor more": {
			slices.Concat(full, in(2), in(2)), "at most 256 are allowed; split the request: it has 257",
		},
		"many descriptors more": {bytes.Repeat(in(2), 1000), "at most 256 are allowed; split the request: it has 1000"},
	} {
		m := slices.Concat(in(1, 'd'), c.m)
		err := conn.Invoke(t.Context(), rls.RateLimitService_ShouldRateLimit_FullMethodName, raw(m), new(rls.RateLimitResponse), grpc.ForceCodecV2(rawCodec{encoding.GetCodecV2("proto")}))
		have, code := status.Convert(err), codes.InvalidArgument
		if c.want == "" {
			code = codes.OK
		}
		if have.Code() != code || !strings.HasSuffix(have.Message(), c.want) {
			t.Errorf("%s: want %v %q, have %v", name, code, c.want, err)
		}
		_, _, err = s.JSON(t.Context(), asJSON(t, m))
		if status.Convert(err).Message() != have.Message() {
			t.Errorf("%s as JSON: want %q, have %v", name, have.Message(), err)
		}
	}
}

// Whatever package protojson reads has as many parts as were counted.
func FuzzPartsOfJSON(f *testing.F) {
	f.Add(asJSON(f, marshalled(f, everything())))
	f.Add([]byte(`{"domain":"[{\"\\","descriptors":[{"entries":[{"key":"}]"},{}],"limit":{}},{"entries":null}]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		have := partsOfJSON(text)
		var m rls.RateLimitRequest
		if protojson.Unmarshal(normal.JSON(text), &m) == nil && have != partsOf(&m) {
			t.Fatalf("want %+v, have %+v", partsOf(&m), have)
		}
	})
}

func partsOf(m *rls.RateLimitRequest) parts {
	p := parts{descriptors: len(m.GetDescriptors())}
	for _, d := range m.GetDescriptors() {
		p.entries += len(d.GetEntries())
	}
	return p
}

func asJSON(t testing.TB, wire []byte) []byte {
	t.Helper()
	var m rls.RateLimitRequest
	if err := proto.Unmarshal(wire, &m); err != nil {
		t.Fatal(err)
	}
	text, err := protojson.Marshal(&m)
	if err != nil {
		t.Fatal(err)
	}
	return text
}
