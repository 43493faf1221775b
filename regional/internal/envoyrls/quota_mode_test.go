package envoyrls

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/shed"
)

// numbered returns the bytes of a field with a varint.
func numbered(number protowire.Number, n uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), n)
}

// withRawFields returns a request that ends in some bytes.
func withRawFields(d *common.RateLimitDescriptor, raw ...[]byte) *rls.RateLimitRequest {
	m := &rls.RateLimitRequest{Domain: "api", Descriptors: []*common.RateLimitDescriptor{d}}
	m.ProtoReflect().SetUnknown(slices.Concat(raw...))
	return m
}

// denyAndNote denies each request with 3 left, and stores it in last.
func denyAndNote(last *atomic.Pointer[enforce.Request]) Decide {
	return func(_ context.Context, r enforce.Request, d *enforce.Decision) error {
		last.Store(&r)
		s := enforce.Status{Over: true, Limit: limit(10, time.Minute), Remaining: 3}
		*d = enforce.Decision{Over: true, CheckOnly: r.Mode == enforce.CheckOnly, Statuses: []enforce.Status{s}}
		return nil
	}
}

func TestAnAnswerRepeatsTheQuotaMode(t *testing.T) {
	var last atomic.Pointer[enforce.Request]
	s, conn := start(t, Config{Decide: denyAndNote(&last), Metadata: true})
	for _, row := range []struct {
		name      string
		number    uint64
		mode      enforce.Mode
		kind      shed.Kind
		remaining uint32
	}{
		{"CHECK_AND_CONSUME", 1, enforce.CheckAndConsume, shed.Check, 0},
		{"CHECK", 2, enforce.CheckOnly, shed.Check, 3},
		{"CONSUME", 3, enforce.ConsumeOnly, shed.Cost, 0},
		{"DEFAULT", 0, enforce.CheckAndConsume, shed.Check, 0},
	} {
		request := withRawFields(descriptor("user", "a"), numbered(4, row.number))
		m, err := rls.NewRateLimitServiceClient(conn).ShouldRateLimit(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		var want []byte
		if row.number != 0 {
			want = numbered(8, row.number)
		}
		if !bytes.Equal(m.ProtoReflect().GetUnknown(), want) || m.GetStatuses()[0].GetLimitRemaining() != row.remaining {
			t.Errorf("%s: have %v", row.name, m)
		}
		if r := last.Load(); r.Mode != row.mode {
			t.Errorf("%s: have the request %+v", row.name, r)
		}
		if kind, _ := new(screen).kindOf(marshalled(t, request)); kind != row.kind {
			t.Errorf("%s: is shed as a %v", row.name, kind)
		}
		for _, field := range []string{`"quotaMode": "` + row.name + `"`, fmt.Sprint(`"quota_mode": `, row.number)} {
			text, _, err := s.JSON(t.Context(), []byte(`{"domain": "api", "descriptors": [{"hitsAddend": 5}], `+field+`}`))
			have := strings.ReplaceAll(string(text), " ", "")
			repeats := strings.Contains(have, `"quotaMode":"`+row.name+`"`)
			if err != nil || repeats != (row.number != 0) || last.Load().Mode != row.mode ||
				!strings.Contains(have, `"dynamicMetadata":{"descriptors":[`) {
				t.Errorf("%s: have %s, %v", field, text, err)
			}
		}
	}
}

func TestAnInvalidQuotaModeIsNotDecided(t *testing.T) {
	var last atomic.Pointer[enforce.Request]
	s, conn := start(t, Config{Decide: denyAndNote(&last)})
	refund := descriptor("user", "a")
	refund.IsNegativeHits = true
	for want, request := range map[string]*rls.RateLimitRequest{
		"unsupported quota mode: 4":  withRawFields(descriptor("user", "a"), numbered(4, 4)),
		"unsupported quota mode: -1": withRawFields(descriptor("user", "a"), numbered(4, math.MaxUint64)),
		"is_negative_hits":           withRawFields(refund, numbered(4, 2)),
	} {
		_, err := rls.NewRateLimitServiceClient(conn).ShouldRateLimit(t.Context(), request)
		if status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %s", err, want)
		}
	}
	for fields, want := range map[string]error{
		`"descriptors": [{}], "quotaMode": 4`:                               ErrQuotaMode,
		`"descriptors": [{"isNegativeHits": true}], "quotaMode": "CHECK"`:   ErrQuotaMode,
		`"descriptors": [{}], "quotaMode": "RESERVE"`:                       ErrBadMessage,
		`"descriptors": [{}], "quotaMode": "CHECK", "priority": 1`:          ErrBadMessage,
		`"descriptors": [{"entries": [{"kind": 1}]}], "quotaMode": "CHECK"`: ErrBadMessage,
	} {
		if _, _, err := s.JSON(t.Context(), []byte(`{"domain": "api", `+fields+`}`)); !errors.Is(err, want) {
			t.Errorf("%s: have %v, want %v", fields, err, want)
		}
	}
	if r := last.Load(); r != nil {
		t.Errorf("have decided %+v", r)
	}
}

func TestUnknownFieldsAreCountedAndLoggedOnce(t *testing.T) {
	var log bytes.Buffer
	var last atomic.Pointer[enforce.Request]
	reg := prometheus.NewRegistry()
	logger := slog.New(slog.NewTextHandler(&log, nil))
	s, conn := start(t, Config{Decide: denyAndNote(&last), Logger: logger, Registerer: reg})
	send := func(m *rls.RateLimitRequest) {
		if _, err := rls.NewRateLimitServiceClient(conn).ShouldRateLimit(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
	d := overridden(1, 1, "user", "a")
	d.ProtoReflect().SetUnknown(numbered(5, 1))
	d.GetEntries()[0].ProtoReflect().SetUnknown(numbered(3, 1))
	d.GetLimit().ProtoReflect().SetUnknown(numbered(4, 1))
	for range 3 {
		send(withRawFields(d, numbered(5, 1), numbered(4, 2)))
		send(everything())
	}
	families, err := reg.Gather()
	if err != nil || families[0].GetMetric()[0].GetCounter().GetValue() != 12 {
		t.Errorf("have %v, %v; want 12", families, err)
	}
	for n := range protowire.Number(2 * maxUnknownFields) {
		send(withRawFields(descriptor("user", "a"), numbered(100+n, 1)))
	}
	s.Stop(t.Context())
	if have := strings.Count(log.String(), "\n"); have != maxUnknownFields {
		t.Errorf("have %d lines, want %d", have, maxUnknownFields)
	}
	for _, field := range []string{
		"RateLimitRequest field_number=5", "RateLimitDescriptor field_number=5", "Entry field_number=3",
		"RateLimitOverride field_number=4",
	} {
		if strings.Count(log.String(), field) != 1 {
			t.Errorf("want %s once in\n%s", field, &log)
		}
	}
}
