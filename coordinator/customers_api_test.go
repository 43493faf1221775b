package coordinator

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestConcurrentCallersChangeARecordOnce(t *testing.T) {
	t.Parallel()
	client := quoratev1.NewCustomersClient(dial(t, budgetCluster(t, 1).leader()))
	var topUps, sets atomic.Int32
	var callers sync.WaitGroup
	for i := range uint32(8) {
		callers.Go(func() {
			a, err := client.TopUpCustomer(t.Context(), &quoratev1.TopUpCustomerRequest{Domain: "api", Keys: map[string]string{"user": "ann"}, Amount: 5, Id: "order"})
			if err != nil || a.GetCustomer().GetBalance() != 5 {
				t.Errorf("have %v, %v", a, err)
			}
			if a.GetChanged() {
				topUps.Add(1)
			}
			_, err = client.SetCustomer(t.Context(), &quoratev1.SetCustomerRequest{Domain: "api", Keys: map[string]string{"user": "bob"}, Limit: &i, IfVersion: new(uint64)})
			if status.Code(err) != codes.Aborted {
				sets.Add(1)
			}
		})
	}
	if callers.Wait(); topUps.Load() != 1 || sets.Load() != 1 {
		t.Errorf("%d top-ups have counted, and %d changes of one version were not aborted", topUps.Load(), sets.Load())
	}
}

func TestAnImportFitsTheLogAndComesBackInPages(t *testing.T) {
	t.Parallel()
	client := quoratev1.NewCustomersClient(dial(t, budgetCluster(t, 1).leader()))
	rows := func(n int, prefix string) (all []*quoratev1.CustomerRow) {
		for i := range n {
			all = append(all, &quoratev1.CustomerRow{Keys: map[string]string{"user": fmt.Sprint(prefix, i)}, Limit: new(uint32(7))})
		}
		return all
	}
	long := strings.Repeat("|", 250) // a key has three bytes for each
	for want, all := range map[string][]*quoratev1.CustomerRow{
		"at most 5000": rows(5001, ""), "send fewer rows": rows(3000, long), "rows[2]: an earlier row": append(rows(2, ""), rows(1, "")...),
	} {
		if _, err := client.ImportCustomers(t.Context(), &quoratev1.ImportCustomersRequest{Domain: "api", Rows: all}); status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("have %v, want %q", err, want)
		}
	}
	const n = 2700
	// On a busy machine, so large an entry can outlast a proposal. Then its outcome is unknown, and the rows may exist at the next try.
	for try := 0; ; try++ {
		a, err := client.ImportCustomers(t.Context(), &quoratev1.ImportCustomersRequest{Domain: "api", Rows: rows(n, long)})
		if err == nil && (try > 0 || a.GetCreated() == n) {
			break
		}
		if status.Code(err) != codes.Unavailable || try == 20 {
			t.Fatalf("have %v, %v", a, err)
		}
	}
	seen, total := map[string]bool{}, 0
	for q, more := (&quoratev1.ExportUsageRequest{Domain: "api", Period: "all", PageSize: 150}), true; more; more = q.GetPage() != "" {
		a, err := client.ExportUsage(t.Context(), q)
		if err != nil || len(a.GetRows()) > 150 {
			t.Fatalf("have %d rows, %v", len(a.GetRows()), err)
		}
		for _, row := range a.GetRows() {
			seen[row.GetKeys()["user"]], total = true, total+int(row.GetPeriod().GetLimit())
		}
		q.Page = a.GetNextPage()
	}
	if len(seen) != n || total != 7*n {
		t.Errorf("have %d customers with limits of %d in all, want %d with 7 each", len(seen), total, n)
	}
}
