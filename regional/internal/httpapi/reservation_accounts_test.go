package httpapi

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

func TestAReservationTellsNoAccountsFromUnknownOnes(t *testing.T) {
	for fields, want := range map[string][]enforce.Account{
		`"t":5`:                           nil,
		`"t":5,"a":[]`:                    {},
		`"t":5,"a":[{"k":"d|j=a","p":9}]`: {{Key: "d|j=a", Plan: 9}},
	} {
		var r reservation
		if err := json.Unmarshal([]byte(`{`+fields+`,"q":{}}`), &r); err != nil {
			t.Fatal(err)
		}
		again, err := parseReservation(r.id())
		if err != nil || again.At != 5 || !reflect.DeepEqual(again.Accounts, want) {
			t.Errorf("%s is read as %+v, %v", fields, again, err)
		}
	}
}
