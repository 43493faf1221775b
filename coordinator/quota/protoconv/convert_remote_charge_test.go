package protoconv

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// remoteCharges is part of request and response, and so of the round trip and of the fuzzers' seeds.
var (
	chargeID      = quota.ChargeID{Process: 1 << 63, Number: 2, Session: 3, Key: "api|user=\xff", Cost: quota.MaxTokens}
	bucketState   = quota.BucketState{Level: -4, Burst: 5, Reserve: 6, Epoch: 7, At: 8}
	remoteCharges = quota.RemoteCharges{
		Charges: []quota.RemoteCharge{
			{
				ID: chargeID, Limit: capacity, Within: time.Second, Bucket: bucketState, Purpose: quota.ForOldCredit,
				StoreFailed: true,
			},
		},
		Results: []quota.ChargeResult{
			{ID: chargeID, Outcome: quota.ChargePaid, Bucket: bucketState},
			{ID: chargeID, Outcome: quota.ChargeDenied},
			{ID: chargeID, Outcome: quota.ChargeDeclined},
			{ID: chargeID, Outcome: quota.ChargeWaived},
		},
	}
)

func TestTheRoundTripCoversEachFieldOfARemoteCharge(t *testing.T) {
	for _, part := range []any{chargeID, bucketState, remoteCharges, remoteCharges.Charges[0], remoteCharges.Results[0]} {
		assertAllSet(t, reflect.ValueOf(part), reflect.TypeOf(part).Name())
	}
}

func TestMalformedRemoteChargesAreRefused(t *testing.T) {
	for reason, spoil := range map[string]func(*quoratev1.RemoteCharge, *quoratev1.ChargeResult){
		"no id":          func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Id = nil },
		"no key":         func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Id.Key = nil },
		"no cost":        func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Id.CostMicrotokens = 0 },
		"a refund":       func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Id.CostMicrotokens = -1 },
		"cost too large": func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Id.CostMicrotokens = 1 << 53 },
		"no period":      func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Limit.Rate.PerUs = 0 },
		"negative time":  func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.WithinUs = -1 },
		"time overflows": func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.WithinUs = 1 << 62 },
		"level too large": func(c *quoratev1.RemoteCharge,
			_ *quoratev1.ChargeResult) {
			c.Bucket.LevelMicrotokens = 1 << 53
		},
		"negative burst":    func(c *quoratev1.RemoteCharge, _ *quoratev1.ChargeResult) { c.Bucket.BurstMicrotokens = -1 },
		"negative reserve":  func(_ *quoratev1.RemoteCharge, r *quoratev1.ChargeResult) { r.Bucket.ReserveMicrotokens = -1 },
		"epoch too large":   func(_ *quoratev1.RemoteCharge, r *quoratev1.ChargeResult) { r.Bucket.Epoch = 1 << 53 },
		"result without id": func(_ *quoratev1.RemoteCharge, r *quoratev1.ChargeResult) { r.Id = nil },
		"unknown outcome": func(_ *quoratev1.RemoteCharge,
			r *quoratev1.ChargeResult) {
			r.Outcome = 256 + uint32(quota.ChargePaid)
		},
	} {
		req := FromRequest(request)
		spoil(req.RemoteCharges[0], req.ChargeResults[0])
		if _, err := ToRequest(req); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s in a request: have %v, want ErrMalformed", reason, err)
		}
		resp := FromResponse(response)
		spoil(resp.RemoteCharges[0], resp.ChargeResults[0])
		if _, err := ToResponse(resp); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s in a response: have %v, want ErrMalformed", reason, err)
		}
	}
}

func TestALateChargeDoesNotBreakTheStream(t *testing.T) {
	r := request
	r.Remote.Charges = []quota.RemoteCharge{{ID: chargeID, Limit: capacity, Within: -time.Second}}
	if have, err := ToRequest(FromRequest(r)); err != nil || have.Remote.Charges[0].Within != 0 {
		t.Errorf("have %+v, %v", have.Remote, err)
	}
}

func TestUnknownAdviceIsIgnored(t *testing.T) {
	have, err := ToElsewhere(&quoratev1.Elsewhere{Key: []byte("k"), Advice: 256 + uint32(quota.AdviseDeny)})
	if err != nil || have.Advice != quota.NoAdvice {
		t.Errorf("have %+v, %v", have, err)
	}
}
