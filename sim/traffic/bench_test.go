package traffic

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
)

// The time for a line must not grow with the log. The aim under strict is twice that under local_first.
func BenchmarkReplayUnderADailyQuota(b *testing.B) {
	for _, enforcement := range []string{"strict", "local_first"} {
		for _, size := range []int{4000, 40_000} {
			b.Run(fmt.Sprint(enforcement, "/", size), func(b *testing.B) {
				rules := document("- {key: user, rate_limit: {unit: day, requests_per_unit: 100, " +
					"quota: {algorithm: fixed_window, enforcement: " + enforcement + "}}}")
				dir := write(b, skewedLogs(size))
				inputs := []Input{{Region: "eu", File: dir + "/eu"}, {Region: "us", File: dir + "/us"}}
				for b.Loop() {
					if _, err := Play(b.Context(), Options{Rules: rules, Inputs: inputs}); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*size), "µs/line")
			})
		}
	}
}

// skewedLogs returns the logs of two regions, with 50 lines a second and one user for every ten lines.
func skewedLogs(size int) map[string]string {
	random := rand.New(rand.NewPCG(1, 1))
	var rows [2]strings.Builder
	for i := range size {
		user := int(float64(size) / 10 * math.Pow(random.Float64(), 3))
		fmt.Fprintf(&rows[i%2], "%d,u%d\n", monday+i/50, user)
	}
	return map[string]string{"eu": "time,user\n" + rows[0].String(), "us": "time,user\n" + rows[1].String()}
}
