package manual

import "testing"

func TestTheCostsOfACustomerAreTheRecordedOnes(t *testing.T) {
	p := readPage(t, measurements)
	f := results(t, "bench-books.txt")
	growth := results(t, "bench-growth.txt")
	const now, ratio = 0, 2
	for _, row := range p.table(t, "What a customer costs the leader") {
		c := f.columns("", row[0])
		small := growth.number(growth.columns("-customers 100000\n", row[0])[now])
		large := growth.number(growth.columns("-customers 1000000\n", row[0])[now])
		p.says(t, "| %s | %.0f | %s | %.1f |", row[0], f.number(c[now]), c[ratio], large/small)
	}
	p.says(t, "needs %.0f %% more live heap", f.number(f.columns("", "extra live heap during a snapshot, %")[now]))
	p.says(t, "leases takes %s times", f.columns("", "request of a busy strict key, CPU µs")[ratio])
}

func TestTheEventsOfAMillionCustomersAreTheRecordedOnes(t *testing.T) {
	p := readPage(t, measurements)
	f := results(t, "bench-customers.txt")
	const seconds, bookingPause, sessionsEnded = 0, 5, 7
	check := func(event string, phases ...[]string) {
		var duration, pause, ended float64
		for _, c := range phases {
			duration += f.number(c[seconds])
			pause = max(pause, f.number(c[bookingPause]))
			ended += f.number(c[sessionsEnded])
		}
		p.says(t, "| %s | %.0f | %.1f | %.0f |", event, duration, pause, ended)
	}
	for _, event := range []string{"all periods end", "two periods end early"} {
		check(event, f.columns("", event))
	}
	for _, edit := range []string{"the limit is raised", "the limit is lowered", "the budget is renamed"} {
		check(edit, f.columns("", edit), f.columns(edit, "and allowances follow"))
	}
}
