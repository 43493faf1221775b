package operations

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// fixedZone returns a file of the time zone database for a zone that is always some hours ahead of UTC.
func fixedZone(hours uint32) []byte {
	text := append([]byte("TZif"), make([]byte, 16+4*4)...) // version 1, without transitions
	for _, n := range []uint32{1, 4, hours * 3600} {        // one type with a name of four bytes, and its offset
		text = binary.BigEndian.AppendUint32(text, n)
	}
	return append(text, "\x00\x00NEW\x00"...)
}

// One node has data in which Berlin has changed its clocks.
func TestDoctorFindsNodesThatDisagreeAboutATimeZone(t *testing.T) {
	t.Parallel()
	newer := t.TempDir()
	if err := os.CopyFS(newer, fstest.MapFS{
		"Europe/Berlin": {Data: fixedZone(5)}, "tzdata.zi": {Data: []byte("# version 2099a\n")},
	}); err != nil {
		t.Fatal(err)
	}
	host := func(n int) string { // with all ports free
		return fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff, 210+n)
	}
	for n, data := range []string{"", newer} {
		harness.Background(t, append(os.Environ(), "ZONEINFO="+data), "quorate-coordinator",
			"--node", fmt.Sprint("n", n), "--data-dir", t.TempDir(), "--raft-heartbeat", "500ms",
			"--initial-cluster", fmt.Sprintf("n0=%s:7601,n1=%s:7601", host(0), host(1)),
			"--raft-addr", host(n)+":7601", "--grpc-addr", host(n)+":7600", "--admin-addr", "")
	}
	ctl := func(stdin string, args ...string) (string, error) {
		args = append(args, "--endpoints", host(0)+":7600,"+host(1)+":7600")
		cmd := exec.Command(harness.Binary(t, "quoratectl"), args...)
		cmd.Stdin = strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		return strings.Join(strings.Fields(string(out)), " "), err
	}
	for _, tt := range []struct{ zone, state, want string }{
		{"Asia/Tokyo", "ok", "in any zone that the rules use"},
		{"Europe/Berlin", "WRONG", "disagree about the time in Europe/Berlin"},
	} {
		rules := "domain: shop\ndescriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 5, " +
			"quota: {algorithm: fixed_window, time_zone: " + tt.zone + "}}}]\n"
		harness.Await(t, "doctor judges "+tt.zone, func() error {
			if out, err := ctl(rules, "rules", "apply", "--yes", "-f", "-"); err != nil {
				return errors.New(out)
			}
			out, _ := ctl("", "doctor") // it also misses the regions
			for _, want := range []string{"time zones " + tt.state, "n1: 2099a in " + newer, tt.want} {
				if !strings.Contains(out, want) {
					return fmt.Errorf("want %q in %s", want, out)
				}
			}
			return nil
		})
	}
}
