package httpapi

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
)

// firstReservation has the first format of ids, which stays readable: 40 hits in north for two descriptors, of which the second was not charged.
const firstReservation = "r1.eyJuIjoiQUJDIiwiciI6Im5vcnRoIiwiZSI6NDAsInciOjIsInEiOnsiZGVzY3JpcHRvcnMiOlt7InRlYW0iOiJibHVlIn0seyJvcmciOiJvIn1dLCJkb21haW4iOiJkIiwib3ZlcnJpZGUiOiI5MC9ob3VyIn199AQP9g"

func TestTheFirstFormatOfReservationsIsRead(t *testing.T) {
	r := newRecorder()
	w := post(r, "/v1/settle?actual=15&reservation="+firstReservation, "")
	var have []string
	for _, d := range r.last.Descriptors {
		have = append(have, fmt.Sprint(d.Entries[0].Value, " ", *d.Hits, " ", d.Refund, " ", d.Override))
	}
	if want := []string{"blue 25 true 90/hour", "o 0 false 90/hour"}; !reflect.DeepEqual(have, want) || r.id != "reservation ABC" || !strings.Contains(w.Body.String(), `"refunded":25`) {
		t.Errorf("have %q as %q: %s", have, r.id, w.Body)
	}
}

func TestAReservationSettlesWhatItsCheckAsked(t *testing.T) {
	const request = `"domain":"d","descriptors":[{"team":"<blue> & \"ü\"","path":""}],"override":"50/day"`
	r, byNumbers, ids := newRecorder(), newRecorder(), map[string]bool{}
	for hits, estimate := range map[string]string{`,"hits":30`: "30", `,"hits":0`: "0", ``: "1"} {
		var a Allowed
		if w := post(r, "/v1/check", `{"reserve":true,`+request+hits+`}`); json.Unmarshal(w.Body.Bytes(), &a) != nil {
			t.Fatalf("have %d %s", w.Code, w.Body)
		}
		w := post(r, "/v1/settle", `{"actual":12,"reservation":"`+a.Reservation+`"}`, idempotencyKey, "ignored")
		post(byNumbers, "/v1/settle", `{"actual":12,"estimate":`+estimate+`,`+request+`}`)
		if r.last.Reserved == 0 {
			t.Errorf("estimate %s: the settlement lacks the time of its reservation", estimate)
		}
		byNumbers.last.Reserved = r.last.Reserved
		if w.Code != http.StatusOK || !reflect.DeepEqual(r.last, byNumbers.last) || ids[r.id] || byNumbers.id != "" {
			t.Errorf("estimate %s: have %d %s for %+v as %q, want %+v", estimate, w.Code, w.Body, r.last, r.id, byNumbers.last)
		}
		ids[r.id] = true
	}
}

func TestAnIdempotencyKeyNamesASettlementInItsDomain(t *testing.T) {
	id := func(target, body, key string) string {
		r := newRecorder()
		post(r, target, body, idempotencyKey, key)
		return r.id
	}
	const query = "/v1/settle?a=1&estimate=4&actual=2&domain="
	want := id(query+"d", "", "job-7")
	if want == "" || id(query+"d", "", `"job-7"`) != want || id("/v1/settle", `{"domain":"d","descriptors":[{"a":"1"}],"estimate":4,"actual":2}`, "job-7") != want {
		t.Errorf("the same key has other ids than %q", want)
	}
	if id(query+"e", "", "job-7") == want || id(query+"d", "", "job-8") == want {
		t.Errorf("other keys have the id %q", want)
	}
}

func TestSettleSaysWhatIsWrongWithAnID(t *testing.T) {
	const numbers = `{"domain":"d","descriptors":[{"a":"1"}],"estimate":4,"actual":2}`
	of := func(id string) string { return `{"actual":1,"reservation":"` + id + `"}` }
	for _, c := range []struct {
		query, body, key string
		status           int
		want             string
	}{
		{"", of(firstReservation[:len(firstReservation)-4]), "k", 400, "truncated or modified"},
		{"", of(strings.Replace(firstReservation, "ZSI6NDAs", "ZSI6NTAs", 1)), "k", 400, "truncated or modified"},
		{"", of(""), "k", 400, "truncated or modified"},
		{"", of((&reservation{Region: "north"}).id()), "k", 400, "reservation: "},
		{"", of((&reservation{Region: "south"}).id()), "k", 422, `settle it at an agent in "south"`},
		{"", `{"reservation":"` + firstReservation + `"}`, "k", 400, "actual is missing"},
		{"", `{"reservation":"` + firstReservation + `","actual":1,"estimate":9}`, "k", 400, "only reservation and actual"},
		{"", `{"actual":1}`, "k", 400, "either reservation, or domain"},
		{"?actual=1&actual=2&reservation=" + firstReservation, "", "k", 400, "expected only"},
		{"", numbers, "", 400, "1 to 255 bytes"},
		{"", numbers, strings.Repeat("k", 256), 400, "1 to 255 bytes"},
	} {
		if w := post(newRecorder(), "/v1/settle"+c.query, c.body, idempotencyKey, c.key); w.Code != c.status || !strings.Contains(detail(t, w), c.want) {
			t.Errorf("%s%s: want %d %q, have %d %s", c.query, c.body, c.status, c.want, w.Code, w.Body)
		}
	}
	r := newRecorder()
	if w := post(r, "/v1/settle?domain=d&reservation=table-4&estimate=1&actual=2", ""); w.Code != http.StatusOK || r.last.Descriptors[0].Entries[0].Key != "reservation" {
		t.Errorf("an entry called reservation: have %d %s", w.Code, w.Body)
	}
}
