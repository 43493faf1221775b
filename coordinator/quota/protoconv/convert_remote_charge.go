package protoconv

import (
	"errors"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func fromRemoteCharges(r quota.RemoteCharges) (charges []*quoratev1.RemoteCharge, results []*quoratev1.ChargeResult) {
	for _, c := range r.Charges {
		charges = append(charges, &quoratev1.RemoteCharge{
			Id: fromChargeID(c.ID), Limit: FromCapacity(c.Limit), WithinUs: max(0, c.Within.Microseconds()),
			Bucket: fromBucketState(c.Bucket), Purpose: uint32(c.Purpose), StoreAway: c.StoreFailed,
		})
	}
	for _, res := range r.Results {
		results = append(results, &quoratev1.ChargeResult{
			Id: fromChargeID(res.ID), Outcome: uint32(res.Outcome), Bucket: fromBucketState(res.Bucket),
		})
	}
	return charges, results
}

func toRemoteCharges(
	charges []*quoratev1.RemoteCharge, results []*quoratev1.ChargeResult,
) (r quota.RemoteCharges, err error) {
	r.Charges, err = each("remote_charges", charges, toRemoteCharge)
	if err != nil {
		return r, err
	}
	r.Results, err = each("charge_results", results, toChargeResult)
	return r, err
}

func toRemoteCharge(m *quoratev1.RemoteCharge) (quota.RemoteCharge, error) {
	purpose := m.GetPurpose()
	if purpose > uint32(quota.ForOldCredit) {
		return quota.RemoteCharge{}, malformed("purpose", "%d is unknown", purpose)
	}
	id, idErr := toChargeID(m.GetId())
	limit, limitErr := ToCapacity(m.GetLimit())
	within, withinErr := ToDuration("within_us", m.GetWithinUs())
	bucket, bucketErr := toBucketState(m.GetBucket())
	c := quota.RemoteCharge{ID: id, Limit: limit, Within: within, Bucket: bucket, Purpose: quota.ChargePurpose(purpose)}
	c.StoreFailed = m.GetStoreAway()
	return c, errors.Join(idErr, limitErr, withinErr, bucketErr)
}

func toChargeResult(m *quoratev1.ChargeResult) (quota.ChargeResult, error) {
	outcome := m.GetOutcome()
	if outcome > uint32(quota.ChargeDebited) {
		return quota.ChargeResult{}, malformed("outcome", "%d is unknown", outcome)
	}
	id, idErr := toChargeID(m.GetId())
	bucket, bucketErr := toBucketState(m.GetBucket())
	return quota.ChargeResult{ID: id, Outcome: quota.ChargeOutcome(outcome), Bucket: bucket}, errors.Join(idErr, bucketErr)
}

func fromChargeID(id quota.ChargeID) *quoratev1.ChargeID {
	return &quoratev1.ChargeID{
		Process: id.Process, Number: id.Number, Session: uint64(id.Session),
		Key: []byte(id.Key), CostMicrotokens: int64(id.Cost),
	}
}

func toChargeID(m *quoratev1.ChargeID) (quota.ChargeID, error) {
	key, keyErr := ToKey(m.GetKey())
	cost, costErr := tokens("cost_microtokens", m.GetCostMicrotokens(), 1)
	id := quota.ChargeID{
		Process: m.GetProcess(), Number: m.GetNumber(), Session: quota.SessionID(m.GetSession()), Key: key, Cost: cost,
	}
	return id, errors.Join(keyErr, costErr)
}

func fromBucketState(b quota.BucketState) *quoratev1.BucketState {
	return &quoratev1.BucketState{
		LevelMicrotokens: int64(saturate(b.Level, -quota.MaxTokens)), BurstMicrotokens: int64(saturate(b.Burst, 0)),
		ReserveMicrotokens: int64(saturate(b.Reserve, 0)), Epoch: uint64(b.Epoch), AtUs: int64(b.At),
	}
}

func toBucketState(m *quoratev1.BucketState) (quota.BucketState, error) {
	level, levelErr := tokens("level_microtokens", m.GetLevelMicrotokens(), -quota.MaxTokens)
	burst, burstErr := tokens("burst_microtokens", m.GetBurstMicrotokens(), 0)
	reserve, reserveErr := tokens("reserve_microtokens", m.GetReserveMicrotokens(), 0)
	epoch, epochErr := exact("epoch", m.GetEpoch())
	b := quota.BucketState{
		Level: level, Burst: burst, Reserve: reserve, Epoch: quota.Epoch(epoch), At: quota.Micros(m.GetAtUs()),
	}
	return b, errors.Join(levelErr, burstErr, reserveErr, epochErr)
}

// toAdvice ignores advice that this release does not know.
func toAdvice(n uint32) quota.Advice {
	if n > uint32(quota.AdviseTally) {
		return quota.NoAdvice
	}
	return quota.Advice(n)
}
