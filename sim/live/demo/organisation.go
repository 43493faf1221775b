package demo

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"strings"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

// plans are the rules of a company that sells a language model, as entries of the demo's document: a rate and a budget
// for each plan, a cap for each API key, and a meter for each model.
const plans = `
  - key: requests
    value: free
    descriptors:
      - {key: org, rate_limit: {name: Free requests, unit: minute, requests_per_unit: 20}}
  - key: requests
    value: pro
    descriptors:
      - {key: org, rate_limit: {name: Pro requests, unit: minute, requests_per_unit: 100}}
  - key: tokens
    value: free
    descriptors:
      - key: org
        rate_limit: {unit: month, requests_per_unit: 10000, quota: {algorithm: fixed_window, counter: tokens}}
  - key: tokens
    value: pro
    descriptors:
      - key: org
        rate_limit: {unit: month, requests_per_unit: 2000000, quota: {algorithm: fixed_window, counter: tokens}}
  - key: org
    descriptors:
      - key: key_name
        rate_limit: {name: Cap, unit: month, requests_per_unit: 1500000, quota: {algorithm: fixed_window}}
      - key: model
        rate_limit: {name: Tokens by model, unit: month, quota: {meter: true, counts: final}}
`

const (
	// organisation is on the plan Pro, and has bought a higher rate.
	organisation = "wingtip"
	// callEvery makes 120 requests a minute, which is more than the plan has. The budget lasts for the longest demo.
	callEvery = 500 * time.Millisecond
)

// clientToken lets the organisation's requests name their costs.
var clientToken = rand.Text()

// boughtRate is the organisation's record.
func boughtRate() *quoratev1.SetCustomerRequest {
	return &quoratev1.SetCustomerRequest{
		Keys:   map[string]string{"requests": "pro", "org": organisation},
		Rate:   new("300/minute"),
		Reason: "bought a higher rate",
	}
}

// call is one request to a language model.
type call struct {
	key, model string
	tokens     int
}

// calls are those of the organisation, which it repeats.
var calls = []call{
	{"production", "large", 420}, {"production", "small", 130}, {"staging", "small", 60},
	{"production", "large", 350}, {"notebooks", "embeddings", 40},
}

// body has four descriptors, which are charged together.
func (c call) body() string {
	descriptor := func(key, value, innerKey, innerValue string, cost int) string {
		const form = `{"entries": [{"key": %q, "value": %q}, {"key": %q, "value": %q}], "hitsAddend": %d}`
		return fmt.Sprintf(form, key, value, innerKey, innerValue, cost)
	}
	all := []string{
		descriptor("requests", "pro", "org", organisation, 1),
		descriptor("tokens", "pro", "org", organisation, c.tokens),
		descriptor("org", organisation, "key_name", c.key, c.tokens),
		descriptor("org", organisation, "model", c.model, c.tokens),
	}
	return fmt.Sprintf(`{"domain": %q, "descriptors": [%s]}`, domain, strings.Join(all, ", "))
}

// callModels sends the organisation's requests to the regions in turn, until the context ends. They are not audited.
func callModels(ctx context.Context, world *live.World) {
	regions := world.Regions()
	for i := 0; pause(ctx, callEvery) == nil; i++ {
		url := "http://" + regions[i%len(regions)].Destination().Agent(0).HTTPAddr() + "/json"
		req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(calls[i%len(calls)].body()))
		if err != nil {
			continue
		}
		req.Header.Set("Authorization", "Bearer "+clientToken)
		if resp, err := http.DefaultClient.Do(req); err == nil { // the story stops an agent for a moment
			resp.Body.Close()
		}
	}
}
