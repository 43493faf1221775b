package invoicecheck

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// A field that is not printed lets a message show two equal values, and say that they differ.
func TestEveryFieldShowsInAMessage(t *testing.T) {
	others := map[reflect.Type]any{}
	for _, other := range []any{
		int64(1), true, "pro", Period{Start: 1}, []Period{{}}, []Waiting{{}},
		map[int64]int64{1: 2}, map[int64]Correction{1: {}},
	} {
		others[reflect.TypeOf(other)] = other
	}
	for _, zero := range []fmt.Stringer{Period{}, Statement{}, Charge{}, Order{}} {
		for _, field := range reflect.VisibleFields(reflect.TypeOf(zero)) {
			changed := reflect.New(reflect.TypeOf(zero)).Elem()
			changed.FieldByIndex(field.Index).Set(reflect.ValueOf(others[field.Type]))
			if fmt.Sprint(changed.Interface()) == zero.String() {
				t.Errorf("%T prints %v, whatever its %s is", zero, zero, field.Name)
			}
		}
	}
}

func TestAmountsArePrintedExactly(t *testing.T) {
	for amount, want := range map[tokens]string{
		0: "0", 1: "0.000001", -500_000: "-0.5", 10_000_000: "10", 1e18 + 1: "1000000000000.000001",
	} {
		if have := amount.String(); have != want {
			t.Errorf("have %s, want %s", have, want)
		}
	}
}

func TestAChangeOfAClosedPeriodNamesItsFields(t *testing.T) {
	closed := Period{Start: 10, End: 20, Charged: 5, Included: 5, HasStatement: true}
	for want, change := range map[string]func(*Period){
		"changed in HasStatement:": func(p *Period) { p.HasStatement = false },
		"changed in Included, Overage:": func(p *Period) {
			p.Included--
			p.Overage++
		},
	} {
		var have []string
		a := New(func(_, format string, args ...any) { have = append(have, fmt.Sprintf(format, args...)) })
		step := func(p Period) {
			a.Step("ann", Step{Now: 25, After: Statement{Closed: []Period{p}, Running: Period{Start: 20}}})
		}
		step(closed)
		have = nil // the auditor has not seen how that period came about
		changed := closed
		change(&changed)
		step(changed)
		if len(have) != 1 || !strings.Contains(have[0], want) {
			t.Errorf("have %q, want one message with %q", have, want)
		}
	}
}

func TestDifferingFieldsReadsPrivateOnes(t *testing.T) {
	corrected := sheet{corrections: map[int64]Correction{1: {Refunded: 1}}}
	if have := differingFields(sheet{}, corrected); have != "corrections" {
		t.Errorf("have %q", have)
	}
}
