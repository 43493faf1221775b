package settle

import (
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

// A meter of final costs adds the estimate to the difference, so the adopter needs both.
func TestAHandoverKeepsTheEstimate(t *testing.T) {
	req, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{{}}}, 400, 100)
	a := newRegion(1).agent().newAttempt("id", req)
	_, adopted, err := readHanded(newHanded(a, &req).encode().Body)
	if err != nil {
		t.Fatal(err)
	}
	if have := adopted.Descriptors[0]; have.Estimate != 400 || *have.Hits != 300 || !have.Refund {
		t.Errorf("have %+v, want a refund of 300 from an estimate of 400", have)
	}
}
