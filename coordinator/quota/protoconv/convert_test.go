package protoconv

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

var (
	capacity = quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(100), Per: 60 * quota.Second}, Burst: quota.MaxTokens}
	request  = quota.SyncRequest{
		Seq: 7, Cluster: "c1", Region: "eu", Agent: "eu-1",
		Incarnation: quota.Incarnation{ID: "c", Replaces: "b", Ancestors: "a b", Witnessed: "b"},
		Session:     3, Drop: true, Config: 9, Leaving: true, Stored: 6, StoreAway: true, Epoch: 8,
		Usage: []quota.Usage{{
			Key: "api|user=\xff", Window: 200 * time.Millisecond, Admitted: quota.Token, Denied: 2 * quota.Token,
			Largest: quota.Token, Level: -5, Burst: 8, Epoch: 4, Undecided: -3, Refused: 6, GaveBack: true,
			At: 19, Patient: true,
		}},
		Remote: remoteCharges, RoundTrip: 160 * time.Millisecond, Transit: 80 * time.Millisecond,
		Applied: []quota.Applied{{
			Key: "api|user=1", Session: 3, Epoch: 4, Surrendered: 11, InUse: 12, NextFree: 13 * time.Second,
		}},
		Census: 1 << 63, Scan: &quota.ScanResult{ID: 20, Used: "aaaabbbb", Since: 21, Problem: "no SCAN"},
		Age: time.Hour,
		Use: &quota.UseReport{
			Term: 2, Since: -3, Keys: []quota.KeyUse{{Fingerprint: 1 << 63, Used: -4, Full: 5}},
			Watched: []quota.KeyWatch{{Fingerprint: 6, FullAt: 7}},
		},
		Uncounted: 17, ShadowMode: true, ShadowDomains: []string{"api"},
		Obstacle:        "it lacks a right",
		UndeclaredCosts: []string{"api/team"},
		Eviction:        "allkeys-lru", Overload: "redis", Agents: 3, Newcomer: true, BlockSums: []uint64{0, 1 << 63},
		Store: quota.StoreReport{
			Server: "a1", Foreign: "c2", Dropped: time.Minute, NeedsScan: true, NoPersistence: true, RefusesEviction: true,
		},
		Wall: 1_800_000_000_000_000, Time: 1_800_000_001,
		Levels: []quota.Level{{Key: "api|user=1", Tokens: -15}},
		Activity: &quota.Activity{
			Window: time.Second, Answer: time.Millisecond, Version: "v1",
			Rules:   []quota.RuleActivity{{Rule: "api/user", Admitted: 13, Denied: 14}},
			Denials: []quota.BudgetDenials{{Key: "api|user=ann", Tokens: 15, Last: 5}},
			HeavyHitters: []quota.Usage{
				{Key: "api|address=192.0.2.1", Window: time.Second, Admitted: 2, Denied: 30, Level: -4, Burst: 10},
			},
		},
	}
	response = quota.SyncResponse{
		Seq: 7, Cluster: "c1", Session: 3, TTL: 10 * time.Second, Trust: 50 * time.Second, Receipt: 1 << 41, First: true, Agents: 2,
		Version: quota.ResilienceVersion, Held: 80 * time.Millisecond, Time: 1_800_000_002,
		Config: &quota.Config{
			Version: 9, Accounted: []uint64{7, 9}, Sources: []quota.Source{{Name: "a.yaml", Text: "domain: api"}},
			Shares: quota.Shares{{Region: "eu", Weight: 0}, {Region: "us", Weight: quota.MaxWeight}},
			Limits: []quota.KeyLimit{
				{Key: "api|user=1", Requests: 5, Per: 6}, {Key: "api|user=1", Reset: 7},
				{Key: "api|user=2", Expiry: quota.Expiry{At: 8, HasCustomRate: true}},
				{Key: "api|user=3", Expiry: quota.Expiry{At: 8, HasCustomRate: true, CustomRequests: 9}},
			},
		},
		Assignments: []quota.Assignment{{
			Key: "api|user=1", Session: 3, Epoch: 5, Lease: capacity, Credit: 6, Release: true,
		}},
		Elsewhere: []quota.Elsewhere{{
			Key: "api|user=1", Tokens: 12, NextFree: time.Second, Unreachable: 7, Reachable: 5,
			Advice: quota.AdviseDeny, AdviceFor: time.Minute, Arriving: 3, Epoch: 6,
		}},
		Remote: remoteCharges,
		Look:   []quota.Key{"api|user=3"},
		Scan:   quota.ScanOrder{ID: 20, Config: 9}, SyncNow: true,
		Census: &quota.Census{ID: 1 << 63, Keep: 2, Used: "aaaabbbb", Incarnation: "b", Since: 21},
		Use: &quota.UseAnswer{
			Term: 2, Now: 3, Secret: quota.UseSecret{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16},
			Counted: true, Forgotten: 4, Behind: []quota.KeyBehind{{Index: 5, Full: 6}},
			Refunded: []quota.KeyRefund{{Index: 7, FullAt: 8}},
		},
		Asleep:  &quota.Asleep{Session: 3, Epoch: 5, Keys: []quota.Key{"api|user=2"}, More: true, Agents: 3, Joins: true},
		Refusal: &quota.Refusal{Code: quota.RefusedSecondStore, Message: "two stores"},
	}
)

func TestEveryFieldSurvivesTheWire(t *testing.T) {
	b, err := proto.Marshal(FromRequest(request))
	if err != nil {
		t.Fatal(err)
	}
	var m quoratev1.SyncRequest
	if err := proto.Unmarshal(b, &m); err != nil {
		t.Fatal(err)
	}
	if have, err := ToRequest(&m); err != nil || !reflect.DeepEqual(have, request) {
		t.Fatalf("request: want %+v\nhave %+v, %v", request, have, err)
	}
	if have, err := ToResponse(FromResponse(response)); err != nil || !reflect.DeepEqual(have, response) {
		t.Fatalf("response: want %+v\nhave %+v, %v", response, have, err)
	}
	assertAllSet(t, reflect.ValueOf(request), "request")
	assertAllSet(t, reflect.ValueOf(response), "response")
}

// assertAllSet makes the round trip above notice a field that is added to the
// vocabulary and forgotten here. Elements of lists may hold zero values.
func assertAllSet(t *testing.T, v reflect.Value, path string) {
	t.Helper()
	for i := range v.NumField() {
		if v.Field(i).IsZero() {
			t.Errorf("%s.%s is not covered by the round trip", path, v.Type().Field(i).Name)
		}
	}
}

// Figures for people never cost a region its renewal.
func TestOddActivityIsNoReasonToRefuse(t *testing.T) {
	m := FromRequest(request)
	m.Activity = &quoratev1.Activity{
		WindowUs: -1, AnswerUs: 1 << 62, Rules: []*quoratev1.RuleActivity{{Admitted: -5}, nil},
	}
	have, err := ToRequest(m)
	if err != nil || have.Activity.Window != 0 || have.Activity.Answer != time.Hour || have.Activity.Rules[0].Admitted != 0 {
		t.Errorf("have %+v, %v", have.Activity, err)
	}
}

func TestDecodingRefusesWhatNoPeerSends(t *testing.T) {
	for name, bad := range map[string]func(*quoratev1.SyncRequest){
		"unnumbered request":          func(m *quoratev1.SyncRequest) { m.Seq = 0 },
		"no region":                   func(m *quoratev1.SyncRequest) { m.Region = "" },
		"no agent":                    func(m *quoratev1.SyncRequest) { m.Agent = "" },
		"session beyond exact":        func(m *quoratev1.SyncRequest) { m.Session = 1 << 53 },
		"config beyond exact":         func(m *quoratev1.SyncRequest) { m.Config = 1 << 60 },
		"usage without key":           func(m *quoratev1.SyncRequest) { m.Usage[0].Key = nil },
		"key too long":                func(m *quoratev1.SyncRequest) { m.Usage[0].Key = make([]byte, MaxKeyBytes+1) },
		"negative window":             func(m *quoratev1.SyncRequest) { m.Usage[0].WindowUs = -1 },
		"window overflows a duration": func(m *quoratev1.SyncRequest) { m.Usage[0].WindowUs = 1 << 62 },
		"negative count":              func(m *quoratev1.SyncRequest) { m.Usage[0].DeniedMicrotokens = -1 },
		"count beyond exact":          func(m *quoratev1.SyncRequest) { m.Usage[0].AdmittedMicrotokens = 1 << 53 },
		"level below exact":           func(m *quoratev1.SyncRequest) { m.Usage[0].LevelMicrotokens = -1 << 53 },
		"usage epoch beyond exact":    func(m *quoratev1.SyncRequest) { m.Usage[0].Epoch = 1 << 53 },
		"negative round trip":         func(m *quoratev1.SyncRequest) { m.RoundTripUs = -1 },
		"nil usage":                   func(m *quoratev1.SyncRequest) { m.Usage[0] = nil },
		"applied in no session":       func(m *quoratev1.SyncRequest) { m.Applied[0].Session = 0 },
		"applied no epoch":            func(m *quoratev1.SyncRequest) { m.Applied[0].Epoch = 0 },
		"negative surrender":          func(m *quoratev1.SyncRequest) { m.Applied[0].SurrenderedMicrotokens = -1 },
		"negative slots in use":       func(m *quoratev1.SyncRequest) { m.Applied[0].InUseMicrotokens = -1 },
		"a slot that was free before": func(m *quoratev1.SyncRequest) { m.Applied[0].NextFreeUs = -1 },
	} {
		m := FromRequest(request)
		bad(m)
		if _, err := ToRequest(m); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: want ErrMalformed, have %v", name, err)
		}
	}
	for name, bad := range map[string]func(*quoratev1.SyncResponse){
		"negative ttl":                  func(m *quoratev1.SyncResponse) { m.TtlUs = -1 },
		"advice for a negative time":    func(m *quoratev1.SyncResponse) { m.Elsewhere[0].AdviceForUs = -1 },
		"negative agents":               func(m *quoratev1.SyncResponse) { m.Agents = -1 },
		"unsorted shares":               func(m *quoratev1.SyncResponse) { m.Config.Shares[0].Region = "zz" },
		"repeated region":               func(m *quoratev1.SyncResponse) { m.Config.Shares[0].Region = "us" },
		"weight too large":              func(m *quoratev1.SyncResponse) { m.Config.Shares[0].Weight = quota.MaxWeight + 1 },
		"negative credit":               func(m *quoratev1.SyncResponse) { m.Assignments[0].CreditMicrotokens = -1 },
		"negative burst":                func(m *quoratev1.SyncResponse) { m.Assignments[0].Lease.BurstMicrotokens = -1 },
		"rate without period":           func(m *quoratev1.SyncResponse) { m.Assignments[0].Lease.Rate.PerUs = 0 },
		"negative period":               func(m *quoratev1.SyncResponse) { m.Assignments[0].Lease.Rate.PerUs = -1 },
		"less than nothing elsewhere":   func(m *quoratev1.SyncResponse) { m.Elsewhere[0].Microtokens = -1 },
		"a slot that was free before":   func(m *quoratev1.SyncResponse) { m.Elsewhere[0].NextFreeUs = -1 },
		"trusted for less than nothing": func(m *quoratev1.SyncResponse) { m.TrustUs = -1 },
		"asleep, no key":                func(m *quoratev1.SyncResponse) { m.Asleep.Keys[0] = nil },
		"asleep since no epoch":         func(m *quoratev1.SyncResponse) { m.Asleep.Epoch = 1 << 60 },
		"assignment, no epoch":          func(m *quoratev1.SyncResponse) { m.Assignments[0].Epoch = 0 },
	} {
		m := FromResponse(response)
		bad(m)
		if _, err := ToResponse(m); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: want ErrMalformed, have %v", name, err)
		}
	}
	if _, err := ToRequest(nil); !errors.Is(err, ErrMalformed) {
		t.Errorf("nil request: want ErrMalformed, have %v", err)
	}
}

func TestAbsurdUsageSaturatesInsteadOfLosingTheRenewal(t *testing.T) {
	r := request
	r.Usage = []quota.Usage{{Key: "k", Window: -1, Admitted: 1 << 60, Denied: -1, Level: -1 << 60}}
	have, err := ToRequest(FromRequest(r))
	want := quota.Usage{Key: "k", Admitted: quota.MaxTokens, Level: -quota.MaxTokens}
	if err != nil || have.Usage[0] != want {
		t.Fatalf("want %+v, have %+v, %v", want, have.Usage, err)
	}
}

func FuzzToRequest(f *testing.F) {
	b, _ := proto.Marshal(FromRequest(request))
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		var m quoratev1.SyncRequest
		if proto.Unmarshal(b, &m) != nil {
			return
		}
		r, err := ToRequest(&m)
		if err != nil {
			return
		}
		if again, err := ToRequest(FromRequest(r)); err != nil || !reflect.DeepEqual(again, r) {
			t.Fatalf("want %+v\nhave %+v, %v", r, again, err)
		}
	})
}

func FuzzToResponse(f *testing.F) {
	b, _ := proto.Marshal(FromResponse(response))
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		var m quoratev1.SyncResponse
		if proto.Unmarshal(b, &m) != nil {
			return
		}
		r, err := ToResponse(&m)
		if err != nil {
			return
		}
		if again, err := ToResponse(FromResponse(r)); err != nil || !reflect.DeepEqual(again, r) {
			t.Fatalf("want %+v\nhave %+v, %v", r, again, err)
		}
	})
}
