package coordinator

import (
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestUsageNeedsBudgets(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, atFirstVersion)
	c.rules(monthly)
	_, err := quoratev1.NewAccountsClient(dial(t, c.leader())).ListUsage(t.Context(), &quoratev1.ListUsageRequest{Domain: "api"})
	if status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), "quoratectl cluster upgrade") {
		t.Errorf("have %v, want a hint to upgrade", err)
	}
}
