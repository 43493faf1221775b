package manual

import "testing"

func TestFiguresOfFloodsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-floods.txt")
	const offered, decided, denied, peak = 0, 1, 4, 6
	const addresses, customers = "flood of addresses", "flood of customers"
	for _, flood := range []string{addresses, customers, "flood of strict customers"} {
		for word, load := range map[string]string{"half": "0.5x", "once": "1x", "twice": "2x"} {
			ours, peer := f.columns(flood+":", "quorate at "+load), f.columns(flood+":", "peer at "+load)
			p.says(t, "%s | %s | %s | %s | %s | %s |",
				word, grouped(ours[offered]), grouped(ours[decided]), grouped(peer[decided]), ours[peak], peer[peak])
			if ours[denied] != "0" || peer[denied] != "0" {
				t.Errorf("%s says that nobody is wrongly denied, but the %s at %s has denials", p.path, flood, load)
			}
		}
	}
}
