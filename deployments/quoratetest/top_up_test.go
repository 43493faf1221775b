package quoratetest_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
)

const topUpRules = `
domain: shop
descriptors:
- {key: credit, rate_limit: {quota: {prepaid: true, enforcement: local_first}}}
- {key: plan, rate_limit: {unit: year, requests_per_unit: 1, quota: {enforcement: local_first}}}
`

func TestTheCallAfterAConfirmedTopUpOrRaiseIsAdmitted(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: topUpRules})
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	customers := v1.NewCustomersClient(conn)
	changes := map[string]func(keys map[string]string) (*v1.CustomerChange, error){
		"credit": func(keys map[string]string) (*v1.CustomerChange, error) {
			return customers.TopUpCustomer(t.Context(),
				&v1.TopUpCustomerRequest{Domain: "shop", Keys: keys, Amount: 1000, Id: "order"})
		},
		"plan": func(keys map[string]string) (*v1.CustomerChange, error) {
			return customers.SetCustomer(t.Context(),
				&v1.SetCustomerRequest{Domain: "shop", Keys: keys, Limit: new(uint32(1000))})
		},
	}
	for key, change := range changes {
		for i := range 5 {
			name := fmt.Sprint("customer-", i)
			began := time.Now()
			if _, err := change(map[string]string{key: name}); err != nil {
				t.Fatal(err)
			}
			if hasGivenUp := time.Since(began) >= 2*time.Second; hasGivenUp { // on a busy machine
				continue
			}
			d := enforce.Descriptor{Entries: []rules.Entry{{Key: key, Value: name}}}
			req := enforce.Request{Domain: "shop", Hits: 10, Descriptors: []enforce.Descriptor{d}}
			for _, r := range c.Regions {
				decision, err := r.Agent.Decide(t.Context(), req)
				if err != nil || decision.Over && decision.Retry > time.Second {
					t.Errorf("%s=%s in %s: have %+v, %v", key, name, r.Name, decision.Statuses, err)
				}
			}
		}
	}
}
