package main

import (
	"bytes"
	"fmt"
	"io"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// startForBenchmark returns the address of a coordinator with planRules and two regions.
func startForBenchmark(b *testing.B) string {
	c, err := quoratetest.Start(b.Context(), quoratetest.Config{Rules: planRules})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { c.Close() })
	return c.CoordinatorAddr
}

func mustRun(b *testing.B, address string, stdin io.Reader, args ...string) {
	var stderr bytes.Buffer
	root := newRoot()
	root.SetIn(stdin)
	args = append(args, "--domain", "shop", "--endpoints", address, "--timeout", "1m")
	if cli.Run(b.Context(), root, args, io.Discard, &stderr) != cli.OK {
		b.Fatal(&stderr)
	}
}

func importRows(b *testing.B, address string, n, limit int) {
	rows := bytes.NewBufferString("customer,limit,anchor\n")
	for i := range n {
		fmt.Fprintf(rows, "cus_%012d,%d,2026-01-%02d\n", i, limit, 1+i%31)
	}
	mustRun(b, address, rows, "customers", "import", "-")
}

func BenchmarkImportOf100000(b *testing.B) {
	address := startForBenchmark(b)
	for limit := 20_000; b.Loop(); limit++ {
		importRows(b, address, 100_000, limit)
	}
}

func BenchmarkExportOf1000000(b *testing.B) {
	address := startForBenchmark(b)
	importRows(b, address, 1_000_000, 20_000)
	for _, format := range []string{"csv", "json"} {
		b.Run(format, func(b *testing.B) {
			for b.Loop() {
				mustRun(b, address, nil, "usage", "-o", format)
			}
		})
	}
}

// Measures the throughput of individual record updates, with 32 concurrent callers per core.
func BenchmarkSingleChanges(b *testing.B) {
	conn, err := grpc.NewClient(startForBenchmark(b), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	client := quoratev1.NewCustomersClient(conn)
	var calls atomic.Uint32
	b.SetParallelism(32)
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			n := calls.Add(1)
			if _, err := client.SetCustomer(b.Context(), &quoratev1.SetCustomerRequest{Domain: "shop", Keys: map[string]string{"customer": fmt.Sprint(n % 50_000)}, Limit: &n}); err != nil {
				b.Error(err)
			}
		}
	})
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "changes/s")
}
