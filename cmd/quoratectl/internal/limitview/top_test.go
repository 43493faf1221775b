package limitview

import (
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestBlockedRequestsAreNoLimitOfZero(t *testing.T) {
	blocked := &quoratev1.KeyActivity{
		Domain: "shop", Descriptor_: "user=eve", Rule: "shop#block", Unit: "minute", Denied: 200,
	}
	var out strings.Builder
	if err := ToTopList(&quoratev1.ActivityResponse{Keys: []*quoratev1.KeyActivity{blocked}}).Draw(&out); err != nil {
		t.Fatal(err)
	}
	if have := strings.Join(strings.Fields(out.String()), " "); !strings.Contains(have, "shop user=eve blocked - ") {
		t.Errorf("have %s", have)
	}
}
