package manual

import "testing"

func TestFiguresOfFloodsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-floods.txt")
	const offered, decided, timedOut, denied, peak = 0, 1, 3, 4, 6
	const addresses, customers = "flood of addresses", "flood of customers"
	for _, flood := range []string{addresses, customers} {
		for word, load := range map[string]string{"half": "0.5x", "once": "1x", "twice": "2x"} {
			ours, peer := f.columns(flood+":", "quorate at "+load), f.columns(flood+":", "peer at "+load)
			p.says(t, "%s | %s | %s | %s | %s | %s |",
				word, grouped(ours[offered]), grouped(ours[decided]), grouped(peer[decided]), ours[peak], peer[peak])
			if ours[denied] != "0" || peer[denied] != "0" {
				t.Errorf("%s says that nobody is wrongly denied, but the %s at %s has denials", p.path, flood, load)
			}
		}
	}

	kept := func(flood string) float64 {
		return 100 * f.ofJob(flood, "quorate at 2x", decided) / f.ofJob(flood, "quorate at 1x", offered)
	}
	lost := func(flood string) float64 {
		return 100 * f.ofJob(flood, "peer at 2x", timedOut) / f.ofJob(flood, "peer at 2x", offered)
	}
	most := max(f.ofJob(addresses, "quorate at 2x", peak), f.ofJob(customers, "quorate at 2x", peak))
	front := readPage(t, frontPage)
	front.says(t, "decides %.0f to %.0f %% of that capacity in %.0f MB", kept(customers), kept(addresses), most)
	front.says(t, "%.0f to %.0f %% of envoyproxy/ratelimit's checks time out", lost(customers), lost(addresses))
}
