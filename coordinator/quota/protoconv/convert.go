package protoconv

import (
	"errors"
	"math"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ErrMalformed means that a message of the lease protocol holds a value that no
// correct peer sends: an amount outside its range, a name that is missing. The
// text says which field. Nothing of such a message may be used.
var ErrMalformed = errors.New("malformed lease message")

// MaxKeyBytes bounds the encoding of one key on the wire. No request that
// an agent accepts has a longer one, see rules.CheckEntries.
const MaxKeyBytes = 64 << 10

// maxExact is the largest integer a Redis script represents exactly; sessions,
// epochs and versions are stored by scripts, so they stay below it like amounts.
const maxExact = uint64(quota.MaxTokens)

// FromRequest encodes r, with the protocol number of this build. Counts of r.Usage saturate at quota.MaxTokens: an
// absurd demand report must not cost the region the renewal it travels with.
func FromRequest(r quota.SyncRequest) *quoratev1.SyncRequest {
	m := &quoratev1.SyncRequest{
		Seq: r.Seq, Cluster: r.Cluster, Region: r.Region, Agent: r.Agent,
		Incarnation: fromIncarnation(r.Incarnation),
		Session:     uint64(r.Session), Drop: r.Drop, Config: r.Config, Leaving: r.Leaving,
		Stored: r.Stored, StoreAway: r.StoreAway, Epoch: uint64(r.Epoch), AgeUs: r.Age.Microseconds(),
		Protocol: uint32(quota.NewestVersion), Obstacle: r.Obstacle, Eviction: r.Eviction, Store: fromStoreReport(r.Store),
		Agents: fromAgents(r.Agents), Newcomer: r.Newcomer, BlockSums: r.BlockSums, Overload: r.Overload,
		Use: fromUseReport(r.Use), UncountedPpm: fromCount(r.Uncounted), WallUs: int64(r.Wall), ShadowMode: r.ShadowMode,
		TimeUs: int64(r.Time),
	}
	for _, u := range r.Usage {
		m.Usage = append(m.Usage, FromUsage(u))
	}
	for _, a := range r.Applied {
		m.Applied = append(m.Applied, FromApplied(a))
	}
	m.RemoteCharges, m.ChargeResults = fromRemoteCharges(r.Remote)
	m.RoundTripUs = r.RoundTrip.Microseconds()
	m.TransitUs = r.Transit.Microseconds()
	m.ShadowDomains = r.ShadowDomains
	m.UndeclaredCosts = r.UndeclaredCosts
	m.Census = r.Census
	m.Scan = fromScanResult(r.Scan)
	for _, l := range r.Levels {
		m.Levels = append(m.Levels, &quoratev1.Level{Key: []byte(l.Key), Microtokens: int64(l.Tokens)})
	}
	if a := r.Activity; a != nil {
		m.Activity = &quoratev1.Activity{
			WindowUs: a.Window.Microseconds(), AnswerUs: a.Answer.Microseconds(), Version: a.Version,
		}
		for _, r := range a.Rules {
			m.Activity.Rules = append(m.Activity.Rules,
				&quoratev1.RuleActivity{Rule: r.Rule, Admitted: r.Admitted, Denied: r.Denied})
		}
		m.Activity.Latest = fromDenials(a.Latest)
		for _, u := range a.HeavyHitters {
			m.Activity.HeavyHitters = append(m.Activity.HeavyHitters, FromUsage(u))
		}
		for _, d := range a.Denials {
			m.Activity.Denials = append(m.Activity.Denials,
				&quoratev1.BudgetDenials{Key: []byte(d.Key), Microtokens: int64(d.Tokens), LastMicrotokens: int64(d.Last)})
		}
	}
	return m
}

// ToRequest decodes and validates m, which may be nil.
func ToRequest(m *quoratev1.SyncRequest) (quota.SyncRequest, error) {
	if m.GetSeq() == 0 && (m.GetDrop() || m.GetLeaving() || m.GetIncarnation().GetReplaces() != "") {
		return quota.SyncRequest{}, malformed("seq", "0, and what it says wants an answer")
	}
	if m.GetRegion() == "" {
		return quota.SyncRequest{}, malformed("region", "empty")
	}
	if m.GetAgent() == "" {
		return quota.SyncRequest{}, malformed("agent", "empty")
	}
	r := quota.SyncRequest{
		Seq: m.GetSeq(), Cluster: m.GetCluster(), Region: m.GetRegion(), Agent: m.GetAgent(),
		Incarnation: toIncarnation(m.GetIncarnation()),
		Drop:        m.GetDrop(), Leaving: m.GetLeaving(), StoreAway: m.GetStoreAway(), Stored: m.GetStored(),
		Obstacle: m.GetObstacle(), Eviction: m.GetEviction(), Store: toStoreReport(m.GetStore()),
		Wall:   toUnixTime(m.GetWallUs()),
		Time:   toUnixTime(m.GetTimeUs()),
		Agents: toAgents(m.GetAgents()), Newcomer: m.GetNewcomer(), BlockSums: m.GetBlockSums(), Overload: m.GetOverload(),
		ShadowMode: m.GetShadowMode(),
	}
	var err error
	if r.Session, err = ToSession(m.GetSession()); err != nil {
		return quota.SyncRequest{}, err
	}
	if r.Config, err = exact("config", m.GetConfig()); err != nil {
		return quota.SyncRequest{}, err
	}
	epoch, err := exact("epoch", m.GetEpoch())
	if err != nil {
		return quota.SyncRequest{}, err
	}
	r.Epoch = quota.Epoch(epoch)
	if r.Usage, err = each("usage", m.GetUsage(), ToUsage); err != nil {
		return quota.SyncRequest{}, err
	}
	if r.Applied, err = each("applied", m.GetApplied(), ToApplied); err != nil {
		return quota.SyncRequest{}, err
	}
	r.Remote, err = toRemoteCharges(m.GetRemoteCharges(), m.GetChargeResults())
	if err != nil {
		return quota.SyncRequest{}, err
	}
	r.Transit, err = ToDuration("transit_us", m.GetTransitUs())
	if err != nil {
		return quota.SyncRequest{}, err
	}
	r.RoundTrip, err = ToDuration("round_trip_us", m.GetRoundTripUs())
	if err != nil {
		return quota.SyncRequest{}, err
	}
	if r.Levels, err = each("levels", m.GetLevels(), toLevel); err != nil {
		return quota.SyncRequest{}, err
	}
	r.ShadowDomains = m.GetShadowDomains()
	r.UndeclaredCosts = m.GetUndeclaredCosts()
	r.Census = m.GetCensus()
	if r.Scan, err = toScanResult(m.GetScan()); err != nil {
		return quota.SyncRequest{}, err
	}
	if r.Use, err = toUseReport(m.GetUse()); err != nil {
		return quota.SyncRequest{}, err
	}
	r.Uncounted = min(int64(m.GetUncountedPpm()), quota.PPM)
	r.Activity, r.Age = toActivity(m.GetActivity()), time.Duration(min(max(m.GetAgeUs(), 0), math.MaxInt64/1000))*time.Microsecond
	return r, nil
}

func toLevel(m *quoratev1.Level) (l quota.Level, err error) {
	l.Tokens = quota.Tokens(m.GetMicrotokens()) // it is only shown, and can be a debt
	l.Key, err = ToKey(m.GetKey())
	return l, err
}

// toActivity decodes figures for people. It refuses none: they must not cost the region the renewal that
// they travel with.
func toActivity(m *quoratev1.Activity) *quota.Activity {
	if m == nil {
		return nil
	}
	duration := func(us int64) time.Duration {
		return time.Duration(min(max(us, 0), int64(time.Hour/time.Microsecond))) * time.Microsecond
	}
	a := &quota.Activity{Window: duration(m.GetWindowUs()), Answer: duration(m.GetAnswerUs()), Version: m.GetVersion()}
	for _, r := range m.GetRules() {
		a.Rules = append(a.Rules, quota.RuleActivity{Rule: r.GetRule(), Admitted: max(r.GetAdmitted(), 0), Denied: max(r.GetDenied(), 0)})
	}
	amount := func(n int64) quota.Tokens { return min(max(quota.Tokens(n), 0), quota.MaxTokens) }
	a.Latest = toDenials(m.GetLatest())
	for _, hitter := range m.GetHeavyHitters() {
		if u, err := ToUsage(hitter); err == nil {
			a.HeavyHitters = append(a.HeavyHitters, u)
		}
	}
	for _, d := range m.GetDenials() {
		a.Denials = append(a.Denials, quota.BudgetDenials{Key: quota.Key(d.GetKey()), Tokens: amount(d.GetMicrotokens()), Last: amount(d.GetLastMicrotokens())})
	}
	return a
}

// FromResponse encodes r, with the protocol number of this build.
func FromResponse(r quota.SyncResponse) *quoratev1.SyncResponse {
	m := &quoratev1.SyncResponse{
		Seq: r.Seq, Cluster: r.Cluster, Session: uint64(r.Session), TtlUs: r.TTL.Microseconds(), TrustUs: r.Trust.Microseconds(), Receipt: r.Receipt,
		First: r.First, Agents: int32(min(max(r.Agents, 0), math.MaxInt32)), Protocol: uint32(quota.NewestVersion),
	}
	m.Use = fromUseAnswer(r.Use)
	m.ClusterVersion = uint32(r.Version)
	m.HeldUs = r.Held.Microseconds()
	m.ScanId = r.Scan.ID
	m.ScanConfig = r.Scan.Config
	m.Census = fromCensus(r.Census)
	m.SyncNow = r.SyncNow
	m.TimeUs = int64(r.Time)
	if r.Config != nil {
		m.Config = FromConfig(*r.Config)
	}
	for _, a := range r.Assignments {
		m.Assignments = append(m.Assignments, FromAssignment(a))
	}
	for _, e := range r.Elsewhere {
		m.Elsewhere = append(m.Elsewhere, &quoratev1.Elsewhere{
			Key: []byte(e.Key), Microtokens: int64(e.Tokens), NextFreeUs: e.NextFree.Microseconds(),
			UnreachableMicrotokens: int64(e.Unreachable), ReachableMicrotokens: int64(e.Reachable),
			Advice: uint32(e.Advice), AdviceForUs: e.AdviceFor.Microseconds(),
			ArrivingMicrotokens: int64(e.Arriving), Epoch: uint64(e.Epoch),
		})
	}
	m.RemoteCharges, m.ChargeResults = fromRemoteCharges(r.Remote)
	for _, k := range r.Look {
		m.Look = append(m.Look, []byte(k))
	}
	if r.Asleep != nil {
		m.Asleep = FromAsleep(*r.Asleep)
	}
	if r.Refusal != nil {
		m.Refusal = &quoratev1.Refusal{Code: quoratev1.RefusalCode(r.Refusal.Code), Message: r.Refusal.Message}
	}
	return m
}

// ToResponse decodes and validates m, which may be nil. A refusal with a code
// of a newer coordinator is kept as it is: its message is for people.
func ToResponse(m *quoratev1.SyncResponse) (quota.SyncResponse, error) {
	r := quota.SyncResponse{
		Seq: m.GetSeq(), Cluster: m.GetCluster(), First: m.GetFirst(), Agents: int(m.GetAgents()), Receipt: m.GetReceipt(),
		Version: quota.ClusterVersion(m.GetClusterVersion()), Time: toUnixTime(m.GetTimeUs()),
	}
	if m.GetAgents() < 0 {
		return quota.SyncResponse{}, malformed("agents", "%d is negative", m.GetAgents())
	}
	var err error
	if r.Session, err = ToSession(m.GetSession()); err != nil {
		return quota.SyncResponse{}, err
	}
	if r.TTL, err = ToDuration("ttl_us", m.GetTtlUs()); err != nil {
		return quota.SyncResponse{}, err
	}
	if r.Held, err = ToDuration("held_us", m.GetHeldUs()); err != nil {
		return quota.SyncResponse{}, err
	}
	if r.Trust, err = ToDuration("trust_us", m.GetTrustUs()); err != nil {
		return quota.SyncResponse{}, err
	}
	if m.GetConfig() != nil {
		c, err := ToConfig(m.GetConfig())
		if err != nil {
			return quota.SyncResponse{}, err
		}
		r.Config = &c
	}
	if r.Assignments, err = each("assignments", m.GetAssignments(), ToAssignment); err != nil {
		return quota.SyncResponse{}, err
	}
	if r.Elsewhere, err = each("elsewhere", m.GetElsewhere(), ToElsewhere); err != nil {
		return quota.SyncResponse{}, err
	}
	r.Remote, err = toRemoteCharges(m.GetRemoteCharges(), m.GetChargeResults())
	if err != nil {
		return quota.SyncResponse{}, err
	}
	if r.Look, err = each("look", m.GetLook(), ToKey); err != nil {
		return quota.SyncResponse{}, err
	}
	r.Scan = quota.ScanOrder{ID: m.GetScanId(), Config: m.GetScanConfig()}
	r.SyncNow = m.GetSyncNow()
	if r.Census, err = toCensus(m.GetCensus()); err != nil {
		return quota.SyncResponse{}, err
	}
	if r.Use, err = toUseAnswer(m.GetUse()); err != nil {
		return quota.SyncResponse{}, err
	}
	if m.GetAsleep() != nil {
		asleep, err := ToAsleep(m.GetAsleep())
		if err != nil {
			return quota.SyncResponse{}, err
		}
		r.Asleep = &asleep
	}
	if f := m.GetRefusal(); f != nil {
		r.Refusal = &quota.Refusal{Code: quota.RefusalCode(f.GetCode()), Message: f.GetMessage()}
	}
	return r, nil
}

func fromIncarnation(i quota.Incarnation) *quoratev1.Incarnation {
	return &quoratev1.Incarnation{
		Id: i.ID, Replaces: i.Replaces, Lineage: i.Lineage, Ancestors: i.Ancestors, Witnessed: i.Witnessed,
	}
}

func toIncarnation(m *quoratev1.Incarnation) quota.Incarnation {
	return quota.Incarnation{
		ID: m.GetId(), Replaces: m.GetReplaces(), Lineage: m.GetLineage(), Ancestors: m.GetAncestors(),
		Witnessed: m.GetWitnessed(),
	}
}

// FromUsage encodes u; its counts saturate.
func FromUsage(u quota.Usage) *quoratev1.Usage {
	return &quoratev1.Usage{
		Key: []byte(u.Key), WindowUs: max(u.Window.Microseconds(), 0),
		AdmittedMicrotokens: int64(saturate(u.Admitted, 0)), DeniedMicrotokens: int64(saturate(u.Denied, 0)),
		LargestMicrotokens: int64(saturate(u.Largest, 0)), LevelMicrotokens: int64(saturate(u.Level, -quota.MaxTokens)),
		BurstMicrotokens: int64(saturate(u.Burst, 0)), Epoch: uint64(u.Epoch),
		UndecidedMicrotokens: int64(saturate(u.Undecided, -quota.MaxTokens)), RefusedMicrotokens: int64(saturate(u.Refused, 0)),
		GaveBack: u.GaveBack, Patient: u.Patient, AtUs: int64(u.At),
		PaidElsewhereMicrotokens: int64(saturate(u.PaidElsewhere, 0)),
	}
}

// ToUsage decodes and validates m.
func ToUsage(m *quoratev1.Usage) (u quota.Usage, err error) {
	if u.Key, err = ToKey(m.GetKey()); err != nil {
		return quota.Usage{}, err
	}
	u.Patient = m.GetPatient()
	u.At = quota.Micros(m.GetAtUs())
	if u.Window, err = ToDuration("window_us", m.GetWindowUs()); err != nil {
		return quota.Usage{}, err
	}
	for _, f := range []struct {
		name string
		have int64
		min  quota.Tokens
		to   *quota.Tokens
	}{
		{"admitted_microtokens", m.GetAdmittedMicrotokens(), 0, &u.Admitted},
		{"denied_microtokens", m.GetDeniedMicrotokens(), 0, &u.Denied},
		{"paid_elsewhere_microtokens", m.GetPaidElsewhereMicrotokens(), 0, &u.PaidElsewhere},
		{"largest_microtokens", m.GetLargestMicrotokens(), 0, &u.Largest},
		{"refused_microtokens", m.GetRefusedMicrotokens(), 0, &u.Refused},
		{"level_microtokens", m.GetLevelMicrotokens(), -quota.MaxTokens, &u.Level},
		{"burst_microtokens", m.GetBurstMicrotokens(), 0, &u.Burst},
		{"undecided_microtokens", m.GetUndecidedMicrotokens(), -quota.MaxTokens, &u.Undecided},
	} {
		if *f.to, err = tokens(f.name, f.have, f.min); err != nil {
			return quota.Usage{}, err
		}
	}
	epoch, err := exact("epoch", m.GetEpoch())
	if err != nil {
		return quota.Usage{}, err
	}
	u.Epoch, u.GaveBack = quota.Epoch(epoch), m.GetGaveBack()
	return u, nil
}

// FromApplied encodes a.
func FromApplied(a quota.Applied) *quoratev1.Applied {
	return &quoratev1.Applied{
		Key: []byte(a.Key), Session: uint64(a.Session), Epoch: uint64(a.Epoch),
		SurrenderedMicrotokens: int64(a.Surrendered), InUseMicrotokens: int64(a.InUse),
		NextFreeUs: a.NextFree.Microseconds(),
	}
}

// ToApplied decodes and validates m.
func ToApplied(m *quoratev1.Applied) (a quota.Applied, err error) {
	if a.Key, err = ToKey(m.GetKey()); err != nil {
		return quota.Applied{}, err
	}
	if a.Session, a.Epoch, err = toNumber(m.GetSession(), m.GetEpoch()); err != nil {
		return quota.Applied{}, err
	}
	if a.Surrendered, err = tokens("surrendered_microtokens", m.GetSurrenderedMicrotokens(), 0); err != nil {
		return quota.Applied{}, err
	}
	if a.InUse, err = tokens("in_use_microtokens", m.GetInUseMicrotokens(), 0); err != nil {
		return quota.Applied{}, err
	}
	a.NextFree, err = ToDuration("next_free_us", m.GetNextFreeUs())
	return a, err
}

// FromAssignment encodes a.
func FromAssignment(a quota.Assignment) *quoratev1.Assignment {
	return &quoratev1.Assignment{
		Key: []byte(a.Key), Session: uint64(a.Session), Epoch: uint64(a.Epoch),
		Lease: FromCapacity(a.Lease), CreditMicrotokens: int64(a.Credit), Release: a.Release,
	}
}

// ToAssignment decodes and validates m.
func ToAssignment(m *quoratev1.Assignment) (a quota.Assignment, err error) {
	a.Release = m.GetRelease()
	if a.Key, err = ToKey(m.GetKey()); err != nil {
		return quota.Assignment{}, err
	}
	if a.Session, a.Epoch, err = toNumber(m.GetSession(), m.GetEpoch()); err != nil {
		return quota.Assignment{}, err
	}
	if a.Lease, err = ToCapacity(m.GetLease()); err != nil {
		return quota.Assignment{}, err
	}
	if a.Credit, err = tokens("credit_microtokens", m.GetCreditMicrotokens(), 0); err != nil {
		return quota.Assignment{}, err
	}
	return a, nil
}

// ToElsewhere decodes and validates m.
func ToElsewhere(m *quoratev1.Elsewhere) (e quota.Elsewhere, err error) {
	if e.Key, err = ToKey(m.GetKey()); err != nil {
		return quota.Elsewhere{}, err
	}
	if e.Tokens, err = tokens("microtokens", m.GetMicrotokens(), 0); err != nil {
		return quota.Elsewhere{}, err
	}
	e.Unreachable, err = tokens("unreachable_microtokens", m.GetUnreachableMicrotokens(), 0)
	if err != nil {
		return quota.Elsewhere{}, err
	}
	e.Reachable, err = tokens("reachable_microtokens", m.GetReachableMicrotokens(), 0)
	if err != nil {
		return quota.Elsewhere{}, err
	}
	e.Arriving, err = tokens("arriving_microtokens", m.GetArrivingMicrotokens(), 0)
	if err != nil {
		return quota.Elsewhere{}, err
	}
	e.Epoch = quota.Epoch(m.GetEpoch())
	e.Advice = toAdvice(m.GetAdvice())
	e.AdviceFor, err = ToDuration("advice_for_us", m.GetAdviceForUs())
	if err != nil {
		return quota.Elsewhere{}, err
	}
	e.NextFree, err = ToDuration("next_free_us", m.GetNextFreeUs())
	return e, err
}

// FromAsleep encodes a.
func FromAsleep(a quota.Asleep) *quoratev1.Asleep {
	m := &quoratev1.Asleep{Session: uint64(a.Session), Epoch: uint64(a.Epoch), More: a.More}
	m.Agents = fromAgents(a.Agents)
	m.Joins = a.Joins
	for _, k := range a.Keys {
		m.Keys = append(m.Keys, []byte(k))
	}
	return m
}

// ToAsleep decodes and validates m.
func ToAsleep(m *quoratev1.Asleep) (a quota.Asleep, err error) {
	if a.Session, err = ToSession(m.GetSession()); err != nil {
		return quota.Asleep{}, err
	}
	epoch, err := exact("asleep.epoch", m.GetEpoch())
	if err != nil {
		return quota.Asleep{}, err
	}
	a.Epoch, a.More = quota.Epoch(epoch), m.GetMore()
	a.Agents = toAgents(m.GetAgents())
	a.Joins = m.GetJoins()
	a.Keys, err = each("asleep.keys", m.GetKeys(), ToKey)
	return a, err
}

// fromAgents and toAgents convert a number of agents, which saturates.
func fromAgents(n int) uint32 { return uint32(min(max(n, 0), math.MaxInt32)) }
func toAgents(n uint32) int   { return int(min(n, math.MaxInt32)) }

// FromCapacity encodes c.
func FromCapacity(c quota.Capacity) *quoratev1.Capacity {
	return &quoratev1.Capacity{
		Rate:             &quoratev1.Rate{Microtokens: int64(c.Rate.Tokens), PerUs: int64(c.Rate.Per)},
		BurstMicrotokens: int64(c.Burst),
	}
}

// ToCapacity decodes and validates m; nil is the zero capacity.
func ToCapacity(m *quoratev1.Capacity) (c quota.Capacity, err error) {
	if c.Rate.Tokens, err = tokens("rate.microtokens", m.GetRate().GetMicrotokens(), 0); err != nil {
		return quota.Capacity{}, err
	}
	per, err := tokens("rate.per_us", m.GetRate().GetPerUs(), 0)
	if err != nil {
		return quota.Capacity{}, err
	}
	if per == 0 && c.Rate.Tokens > 0 {
		return quota.Capacity{}, malformed("rate.per_us", "0 with a rate above 0")
	}
	c.Rate.Per = quota.Micros(per)
	if c.Burst, err = tokens("burst_microtokens", m.GetBurstMicrotokens(), 0); err != nil {
		return quota.Capacity{}, err
	}
	return c, nil
}

// toUnixTime accepts any reading of a clock, because a wrong one must not fail a sync.
func toUnixTime(us int64) quota.Micros { return quota.Micros(min(max(0, us), int64(maxExact))) }
