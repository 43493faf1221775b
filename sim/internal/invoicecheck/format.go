package invoicecheck

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
)

// The checkers count in micro-tokens and microseconds. Their messages show tokens and dates.

// Name is a customer's name among the arguments of a violation.
type Name string

// tokens prints an amount of micro-tokens.
type tokens int64

// String divides integers, because a float64 would print two large amounts alike.
func (t tokens) String() string {
	if t < 0 && -t > 0 {
		return "-" + (-t).String()
	}
	text := fmt.Sprintf("%d.%06d", t/1e6, t%1e6)
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// Date prints a Unix time in microseconds.
type Date int64

func (d Date) String() string {
	if d == 0 {
		return "no date"
	}
	return time.UnixMicro(int64(d)).UTC().Format(time.RFC3339Nano)
}

// differingFields names the fields in which two structs differ, like "Charged, Plan". A message that prints both
// begins with it, so that nobody has to compare them by eye.
func differingFields[T any](x, y T) string {
	var names []string
	first := reflect.ValueOf(x)
	second := reflect.ValueOf(y)
	for _, field := range reflect.VisibleFields(first.Type()) {
		isEqual := fmt.Sprint(first.FieldByIndex(field.Index)) == fmt.Sprint(second.FieldByIndex(field.Index))
		if !isEqual && !field.Anonymous {
			names = append(names, field.Name)
		}
	}
	return strings.Join(names, ", ")
}

// fields is the text of a struct, without its zero fields.
type fields []string

func (f *fields) add(isSet bool, format string, args ...any) {
	if isSet {
		*f = append(*f, fmt.Sprintf(format, args...))
	}
}

func (f *fields) amount(name string, amount int64) { f.add(amount != 0, "%s %v", name, tokens(amount)) }

func (f *fields) date(name string, at int64) { f.add(at != 0, "%s %v", name, Date(at)) }

func (f *fields) text() string { return "{" + strings.Join(*f, ", ") + "}" }

func (p Period) String() string {
	var f fields
	f.date("from", p.Start)
	f.date("until", p.End)
	f.add(true, "limit %v, charged %v", tokens(p.Limit), tokens(p.Charged))
	f.amount("paid", p.Paid)
	f.add(!p.HasStatement, "no statement")
	f.amount("included", p.Included)
	f.amount("overage", p.Overage)
	f.add(p.Plan != "", "plan %s", p.Plan)
	f.add(p.OveragePlan != "", "overage under %s", p.OveragePlan)
	f.amount("unplaced", p.Unplaced)
	f.add(p.Shortened, "shortened")
	return f.text()
}

// corrections prints those of a statement, by the start of their periods.
type corrections map[int64]Correction

func (all corrections) String() string {
	var f fields
	for _, start := range slices.Sorted(maps.Keys(all)) {
		f.add(true, "%v: refunded %v, to the balance %v", Date(start), tokens(all[start].Refunded),
			tokens(all[start].ToBalance))
	}
	return f.text()
}

func (s Statement) String() string {
	var f fields
	f.add(true, "running %v", s.Running)
	f.amount("used", s.Used)
	f.amount("held", s.Held)
	f.amount("balance", s.Balance)
	f.amount("missing", s.Missing)
	f.add(len(s.Corrections) > 0, "corrections %v", corrections(s.Corrections))
	for _, refund := range s.Waiting {
		f.add(true, "a refund of %v waits at least until %v", tokens(refund.Tokens), Date(refund.Until))
	}
	for _, start := range slices.Sorted(maps.Keys(s.Latest)) {
		f.add(s.Latest[start] != 0, "the period from %v has a request of %v", Date(start), Date(s.Latest[start]))
	}
	f.add(s.HasRecord, "with a record")
	f.add(s.ByPlan, "by plan")
	f.add(s.Uncounted, "without a rule")
	f.add(len(s.Closed) > 0, "closed %v", s.Closed)
	return f.text()
}

func (c Charge) String() string {
	f := fields{tokens(c.Net).String()}
	f.amount("plan", c.Plan)
	f.date("made", c.Made)
	f.date("latest", c.Latest)
	f.date("corrects", c.Corrects)
	return f.text()
}

func (o Order) String() string {
	var f fields
	f.add(o == Order{}, "no order")
	f.add(o.ID != "", "order %s", o.ID)
	f.amount("amount", o.Amount)
	f.amount("used", o.Used)
	f.add(o.Renews, "renews")
	f.add(o.Removes, "removes")
	f.add(o.Resets, "resets")
	f.add(o.Brings, "imports")
	return f.text()
}

func (x sheet) String() string {
	var f fields
	f.add(true, "charged %v", tokens(x.Charged))
	f.amount("paid", x.Paid)
	f.amount("used", x.Used)
	f.amount("balance", x.Balance)
	f.add(len(x.corrections) > 0, "corrections %v", corrections(x.corrections))
	return f.text()
}
