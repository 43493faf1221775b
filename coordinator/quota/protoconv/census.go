package protoconv

import (
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func fromScanResult(r *quota.ScanResult) *quoratev1.ScanResult {
	if r == nil {
		return nil
	}
	return &quoratev1.ScanResult{Id: r.ID, Used: []byte(r.Used), SinceUs: int64(r.Since), Problem: r.Problem}
}

func toScanResult(m *quoratev1.ScanResult) (*quota.ScanResult, error) {
	if m == nil {
		return nil, nil
	}
	used, err := toKeyFilter("scan.used", m.GetUsed())
	if err != nil {
		return nil, err
	}
	return &quota.ScanResult{ID: m.GetId(), Used: used, Since: quota.Micros(m.GetSinceUs()), Problem: m.GetProblem()}, nil
}

func fromCensus(c *quota.Census) *quoratev1.Census {
	if c == nil {
		return nil
	}
	return &quoratev1.Census{
		Id: c.ID, Keep: fromCount(int64(c.Keep)), Used: []byte(c.Used), Incarnation: c.Incarnation, SinceUs: int64(c.Since),
	}
}

func toCensus(m *quoratev1.Census) (*quota.Census, error) {
	if m == nil {
		return nil, nil
	}
	used, err := toKeyFilter("census.used", m.GetUsed())
	if err != nil {
		return nil, err
	}
	return &quota.Census{
		ID: m.GetId(), Keep: int(m.GetKeep()), Used: used,
		Incarnation: m.GetIncarnation(), Since: quota.Micros(m.GetSinceUs()),
	}, nil
}

func toKeyFilter(field string, b []byte) (quota.KeyFilter, error) {
	f := quota.KeyFilter(b)
	if !f.IsValid() {
		return "", malformed(field, "the fingerprints are truncated or out of order")
	}
	return f, nil
}
