package enforce

import (
	"fmt"
	"testing"
)

func TestASoftLimitBillsOverageAfterAReservationOfZero(t *testing.T) {
	for _, kind := range []string{"soft", "local", "strict"} {
		for _, storeErr := range []error{nil, ErrStoreDown} {
			t.Run(fmt.Sprint(kind, " ", storeErr), func(t *testing.T) {
				w := newAccountWorld(t, "")
				w.e.cfg.ShadowMode = kind != "soft"
				for range 10 {
					w.fail = storeErr
					dec := w.mustAdmit(Request{Domain: "api", Descriptors: []Descriptor{d(kind+"=a", 0)}, Reserves: true})
					if !dec.Statuses[0].Charged() {
						t.Fatalf("the settlement would be waived: %+v", dec)
					}
					w.fail = nil
					settlement, _ := Settlement(Request{Domain: "api", Descriptors: []Descriptor{d(kind + "=a")}}, 0, 500)
					settlement.Accounts = dec.Charges.Accounts
					w.mustAdmit(settlement)
					w.book()
				}
				w.wantCounted(keyOfKind(kind), 5000)
			})
		}
	}
}
