package httpapi

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// everyField returns a reservation in which no field has its zero value.
func everyField() *reservedCall {
	override, _ := rules.ParseOverride("7/day")
	return &reservedCall{
		nonce: "ABC", region: "north", chargedBy: "agent-1",
		estimates: costs{values: []uint64{4000, 1}, isList: true},
		check: enforce.Request{Domain: "shop", AnyOrder: true, Descriptors: []enforce.Descriptor{
			{Entries: []rules.Entry{{Key: "team", Value: "blü"}}, Override: override},
			{Entries: []rules.Entry{{Key: "plan", Value: "pro"}, {Key: "api_key"}}, Digests: []string{"", "digest"}},
		}},
		Reservation: settle.Reservation{
			Waived: 2, At: 1_800_000_000_000_000, HasFinal: true, IsAnchored: true,
			Accounts: []enforce.Account{
				{Descriptor: 1, Key: "shop|team=blü", Plan: 2, PlanID: 3, Until: 4, Hits: 5, Final: true},
				{Key: "shop|team=red", Unprotected: true},
			},
		},
	}
}

// firstPacked is everyField as release 0.14.0 issues it. Later releases must read it.
const firstPacked = "r4.A0FCQwVub3J0aAdhZ2VudC0xgIDixPKimQMCAQRzaG9wAqAfBTcvZGF5AQR0ZWFtBGJsw7wAAQACBHBsYW4DcHJ" +
	"vB2FwaV9rZXkAAgAGZGlnZXN0AgEOc2hvcHx0ZWFtPWJsw7wCAwQFAQAADXNob3B8dGVhbT1yZWQAAAAAAAG21pAJ"

func TestAPackedReservationKeepsEveryField(t *testing.T) {
	want := everyField()
	if id := want.id(); id != firstPacked {
		t.Errorf("have the id %s", id)
	}
	if have, err := parseReservedCall(firstPacked); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v, %v\nwant %+v", have, err, want)
	}
	payload := want.pack()
	for n := range payload {
		if have, err := unpack(payload[:n]); err == nil {
			t.Errorf("the first %d bytes are read as %+v", n, have)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	f.Add(everyField().pack())
	f.Fuzz(func(t *testing.T, payload []byte) {
		r, err := unpack(payload)
		if err != nil {
			return
		}
		if again, err := unpack(r.pack()); err != nil || !reflect.DeepEqual(again, r) {
			t.Errorf("%+v is read again as %+v, %v", r, again, err)
		}
		if req, err := r.settlement(oneCost(0)); err == nil && req.CheckAccounts() != nil {
			t.Errorf("%+v names impossible accounts", req)
		}
	})
}
