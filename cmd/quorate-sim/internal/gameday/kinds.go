package gameday

import (
	"fmt"
	"strings"
	"time"
)

const domain = "gameday"

// kind is a kind of limit, together with a traffic pattern that stays below it.
type kind struct {
	name, enforcement string
	unit              string
	limit             int
	algorithm         string
	// interval is the time between two requests from one region.
	interval time.Duration
	// customer returns the customer who sends request n.
	customer func(n int) int
}

const (
	strict     = "strict"
	localFirst = "local_first"
	ms         = time.Millisecond
)

var kinds = []kind{
	{"10/s at 50 %", strict, "second", 10, "token_bucket", 200 * ms, singleCustomer},
	{"10/s at 90 %", strict, "second", 10, "token_bucket", time.Second / 9, singleCustomer},
	{"600/min at 50 %", strict, "minute", 600, "token_bucket", 200 * ms, singleCustomer},
	{"300/min, fixed window, at 50 %", strict, "minute", 300, "fixed_window", 400 * ms, singleCustomer},
	{"300/min, sliding window, at 20 %", strict, "minute", 300, "sliding_window_counter", time.Second, singleCustomer},
	{"5/hour, two logins", strict, "hour", 5, "token_bucket", 500 * ms, twoRequestsEach},
	{"1,000/month, spending 900", strict, "month", 1000, "fixed_window", 200 * ms, rotateAfter(900)},
	{"10/s at 90 %", localFirst, "second", 10, "token_bucket", time.Second / 9, singleCustomer},
	{"5/hour, two logins", localFirst, "hour", 5, "token_bucket", 500 * ms, twoRequestsEach},
	{"1,000/month, spending 900", localFirst, "month", 1000, "fixed_window", 200 * ms, rotateAfter(900)},
}

// singleCustomer attributes all requests to one customer.
func singleCustomer(int) int { return 0 }

// rotateAfter moves on to a new customer after the given number of requests.
func rotateAfter(requests int) func(int) int { return func(n int) int { return n / requests } }

// twoRequestsEach alternates between a new customer's first request and an earlier customer's second.
func twoRequestsEach(n int) int {
	const customersBetween = 20
	if n%2 == 0 {
		return n/2 + customersBetween
	}
	return n / 2
}

// keyOf returns the descriptor key of a kind.
func keyOf(kind int) string { return fmt.Sprint("kind", kind) }

// ruleDocument returns a document with a rule for each kind.
func ruleDocument() string {
	const rule = "- {key: %s, rate_limit: {unit: %s, requests_per_unit: %d, quota: {algorithm: %s, enforcement: %s}}}\n"
	var b strings.Builder
	fmt.Fprintf(&b, "domain: %s\ndescriptors:\n", domain)
	for i, k := range kinds {
		fmt.Fprintf(&b, rule, keyOf(i), k.unit, k.limit, k.algorithm, k.enforcement)
	}
	return b.String()
}
