package ledger

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// manyRules returns a document with n descriptors. Their format takes a name, and then a limit.
func manyRules(n int, format, name string, perSecond int) []quota.Source {
	var b strings.Builder
	b.WriteString("domain: api\ndescriptors:\n")
	for i := range n {
		fmt.Fprintf(&b, "- "+format+"\n", fmt.Sprint(name, i), fmt.Sprintf("rate_limit: {unit: second, requests_per_unit: %d}", perSecond))
	}
	return []quota.Source{{Name: "api.yaml", Text: b.String()}}
}

// The rules are applied, then all limits change, then all values. The time for each rule must not grow with their number.
func BenchmarkManyRules(b *testing.B) {
	for _, kind := range []struct{ name, format string }{
		{"exact", "{key: user, value: %s, %s}"},
		{"prefix", "{key: user, value: '%s-*', %s}"},
		{"inside", "{key: path, value: '/api/*/%s/*', %s}"},
		{"nested", "{key: user, value: '%[1]s-*', descriptors: [{key: path, value: /%[1]s, %[2]s}]}"},
	} {
		for _, n := range []int{1000, 10_000} {
			b.Run(fmt.Sprint(kind.name, "/", n), func(b *testing.B) {
				edits := [][]quota.Source{manyRules(n, kind.format, "u", 10), manyRules(n, kind.format, "u", 20), manyRules(n, kind.format, "v", 20)}
				b.ReportAllocs()
				for b.Loop() {
					d := found(b)
					for _, sources := range edits {
						d.must(SetRules{Sources: sources})
					}
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*n*len(edits)), "µs/rule")
			})
		}
	}
}
