//go:build years && linux && amd64

package years

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"
)

// invoice identifies a period of a customer.
type invoice struct {
	account account
	period  span
}

func (i invoice) String() string { return fmt.Sprintf("%s, %s", i.account, i.period) }

// isInvoiced is false for the budget of meteredPlan, whose meter has the same amounts.
func isInvoiced(budget string) bool { return budget != "plan" }

// audit compares the export and the webhook's events with the customers' own books. It ends a test that has failed,
// because every later audit would repeat the difference.
func (s *seller) audit() {
	s.flush()
	want := map[invoice]amounts{}
	for _, u := range s.customers {
		for period, sum := range u.periods {
			want[invoice{u.account, period}] = sum
		}
	}
	s.readExport()
	if err := compare(s.exported, want); err != nil {
		s.errorf("the export differs:\n%v", err)
	}
	if s.t.Failed() {
		s.t.FailNow()
	}
	ended := map[invoice]amounts{}
	for id, sum := range want {
		if id.period.End.Before(s.now()) {
			ended[id] = sum
		}
	}
	s.await("the webhook has every closed period", func() error { return compare(s.webhook.periods(shop), ended) })
	s.t.Logf("%s: %d invoice lines and %d events match", s.now().Format(time.DateTime), len(want), len(ended))
}

func (s *seller) readExport() {
	e := s.export(shop, "all")
	for _, text := range e.Warnings {
		if s.excused == nil || !s.excused.MatchString(text) {
			s.errorf("the export warns: %s", text)
		}
	}
	for _, r := range e.Rows {
		id := invoice{accountOf(shop, r.Keys), r.Period.span}
		if r.Closed != r.Period.End.Before(s.now()) || r.Period.Unplaced != 0 {
			s.errorf("%s: closed is %t, and %v are unplaced", id, r.Closed, r.Period.Unplaced)
		}
		if isInvoiced(r.Budget) {
			s.exported[id] = r.Period.amounts
		}
	}
}

// compare treats a missing period like an empty one.
func compare(have, want map[invoice]amounts) error {
	var all []error
	for id, sum := range have {
		if sum != want[id] {
			all = append(all, fmt.Errorf("%s: have %+v, want %+v", id, sum, want[id]))
		}
	}
	for id, sum := range want {
		if _, found := have[id]; !found {
			all = append(all, fmt.Errorf("%s: have nothing, want %+v", id, sum))
		}
	}
	return errors.Join(all...)
}

// receiver is the billing system's webhook.
type receiver struct {
	url    string
	mu     sync.Mutex
	events map[string]event // by id
}

type event struct {
	ID, Type, Domain, Budget string
	Keys                     map[string]string
	Start                    time.Time `json:"period_start"`
	End                      time.Time `json:"period_end"`
	amounts
}

func newReceiver(t *testing.T) *receiver {
	r := &receiver{events: map[string]event{}}
	server := httptest.NewServer(r)
	t.Cleanup(server.Close)
	r.url = server.URL
	return r
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var e event
	if err := json.NewDecoder(req.Body).Decode(&e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events[e.ID] = e
}

// periods adds up the period.ended events of a domain, so a period with two event ids counts twice.
func (r *receiver) periods(domain string) map[invoice]amounts {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := map[invoice]amounts{}
	for _, e := range r.events {
		if e.Type == "period.ended" && e.Domain == domain && isInvoiced(e.Budget) {
			id := invoice{accountOf(domain, e.Keys), span{e.Start, e.End}}
			all[id] = amounts{all[id].Charged + e.Charged, all[id].FromBalance + e.FromBalance}
		}
	}
	return all
}
