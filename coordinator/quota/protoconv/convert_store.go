package protoconv

import (
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func fromStoreReport(r quota.StoreReport) *quoratev1.StoreReport {
	if r == (quota.StoreReport{}) {
		return nil
	}
	return &quoratev1.StoreReport{
		Server: r.Server, Foreign: r.Foreign, DroppedUs: r.Dropped.Microseconds(), NeedsScan: r.NeedsScan,
		NoPersistence: r.NoPersistence, RefusesEviction: r.RefusesEviction, Fenced: r.Fenced,
	}
}

// toStoreReport refuses nothing: a report must not cost the region the renewal that it travels with.
func toStoreReport(m *quoratev1.StoreReport) quota.StoreReport {
	dropped := quota.Micros(min(max(m.GetDroppedUs(), 0), int64(maxExact)))
	return quota.StoreReport{
		Server: m.GetServer(), Foreign: m.GetForeign(), Dropped: dropped.Duration(), NeedsScan: m.GetNeedsScan(),
		NoPersistence: m.GetNoPersistence(), RefusesEviction: m.GetRefusesEviction(), Fenced: m.GetFenced(),
	}
}
