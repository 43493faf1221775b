package upgrade

import (
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// message is a protobuf message in a JSON file.
type message[M proto.Message] struct{ m M }

func (m message[M]) MarshalJSON() ([]byte, error) { return protojson.Marshal(m.m) }

func (m *message[M]) UnmarshalJSON(text []byte) error {
	m.m, _ = m.m.ProtoReflect().New().Interface().(M)
	return protojson.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(text, m.m) // a sample may have reserved fields
}

// answers is what a coordinator tells operators at one moment. It is the format of answers.json, so
// its fields only grow.
type answers struct {
	Time      time.Time
	Status    message[*quoratev1.NodeStatusResponse]
	Rules     message[*quoratev1.GetRulesResponse]
	Edits     message[*quoratev1.ListEditsResponse]
	Regions   message[*quoratev1.ListRegionsResponse]
	Limits    message[*quoratev1.ListLimitsResponse]
	Leases    message[*quoratev1.ListLeasesResponse]
	Customers []customer
	// Books is nil for release 0.1.0, which has no budgets.
	Books *books `json:",omitempty"`
}

// customer is one descriptor in the domain shop, whose rule has one limit.
type customer struct {
	Key, Value string
	// Left is the limit less what the story has spent, in whole tokens.
	Left      int64
	Explained message[*quoratev1.ExplainedLimit]
}

// ask returns the answers of a coordinator, about the given customers.
func ask(t *testing.T, admin quoratev1.AdminClient, customers []customer) answers {
	t.Helper()
	ctx, a := t.Context(), answers{Time: time.Now().UTC()}
	var err error
	a.Status.m, err = admin.NodeStatus(ctx, &quoratev1.NodeStatusRequest{})
	must(t, err)
	a.Rules.m, err = admin.GetRules(ctx, &quoratev1.GetRulesRequest{})
	must(t, err)
	a.Edits.m, err = admin.ListEdits(ctx, &quoratev1.ListEditsRequest{})
	must(t, err)
	a.Regions.m, err = admin.ListRegions(ctx, &quoratev1.ListRegionsRequest{})
	must(t, err)
	a.Limits.m, err = admin.ListLimits(ctx, &quoratev1.ListLimitsRequest{})
	must(t, err)
	a.Leases.m, err = admin.ListLeases(ctx, &quoratev1.ListLeasesRequest{Limit: 1000})
	must(t, err)
	for _, c := range customers {
		answer, err := admin.Explain(ctx, &quoratev1.ExplainRequest{Domain: "shop", Entries: []*quoratev1.Entry{{Key: c.Key, Value: c.Value}}})
		must(t, err)
		if len(answer.GetLimits()) != 1 {
			t.Fatalf("%s=%s has %d limits", c.Key, c.Value, len(answer.GetLimits()))
		}
		c.Explained.m = answer.GetLimits()[0]
		a.Customers = append(a.Customers, c)
	}
	return a
}
