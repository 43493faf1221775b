//go:build years && linux && amd64

package years

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const day = 24 * time.Hour

// clock is a page of memory that all processes share. Its slots hold seconds. Slot 0 is the skipped time, which all
// clocks add, and each further slot is the offset of one site's wall clock.
type clock struct {
	path  string
	slots *[clockBytes / 8]atomic.Int64
}

const clockBytes = 4096

// sites each have a wall clock. That of the office, where the test and quoratectl run, is always right.
var sites = []string{"office", "coordinators", "us", "eu", "ap"}

func slotOf(site string) int { return 1 + slices.Index(sites, site) }

func newClock(t *testing.T, start time.Time) *clock {
	file, err := os.Create(filepath.Join(t.TempDir(), "clock"))
	harness.Must(t, err)
	defer file.Close()
	harness.Must(t, file.Truncate(clockBytes))
	page, err := syscall.Mmap(int(file.Fd()), 0, clockBytes, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
	harness.Must(t, err)
	c := &clock{path: file.Name(), slots: (*[clockBytes / 8]atomic.Int64)(unsafe.Pointer(&page[0]))}
	c.skew(time.Until(start), sites...)
	return c
}

// env returns the variables that give a process the clock of a site.
func (c *clock) env(site string) []string {
	return []string{"TIME_MACHINE=" + c.path, fmt.Sprint("TIME_MACHINE_SLOT=", slotOf(site))}
}

func (c *clock) now() time.Time {
	seconds := c.slots[0].Load() + c.slots[slotOf("office")].Load()
	return time.Now().UTC().Add(time.Duration(seconds) * time.Second)
}

func (c *clock) tomorrow() time.Time { return c.now().Truncate(day).Add(day + businessHour) }

// monthEnd returns the first end of a UTC month that is at least three days away.
func (c *clock) monthEnd() time.Time {
	year, month, _ := c.now().Add(3 * day).Date()
	return time.Date(year, month+1, 1, 0, 0, 0, 0, time.UTC)
}

// skipTo advances all wall and monotonic clocks at once.
func (c *clock) skipTo(at time.Time) { c.slots[0].Add(max(0, at.Unix()-c.now().Unix())) }

// skew steps only the wall clocks of some sites, as NTP does.
func (c *clock) skew(by time.Duration, sites ...string) {
	for _, site := range sites {
		c.slots[slotOf(site)].Add(int64(by / time.Second))
	}
}

func (c *clock) liveUntil(at time.Time) { time.Sleep(at.Sub(c.now())) }

// redisClock is the library that gives redis-server the clock.
const redisClock = "redis_clock.so"

// buildWithClock returns a directory with the commands and redisClock. An overlay adds the files of testdata to the
// commands, so no file of the product changes.
var buildWithClock = sync.OnceValues(func() (string, error) {
	root, err := filepath.Abs("../../../..")
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "bin", "years")
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return "", err
	}
	overlayFile := filepath.Join(dir, "overlay.json")
	build := exec.Command("go", "build", "-C", root, "-buildvcs=false", "-overlay", overlayFile,
		"-ldflags=-s -checklinkname=0", "-o", dir)
	files := map[string]string{"regional/internal/uplink/clock_linux.go": harness.Testdata("uplink_clock.go")}
	for _, command := range []string{"./cmd/quorate-coordinator", "./cmd/quorate-agent", "./cmd/quoratectl"} {
		files[command+"/timemachine.go"] = harness.Testdata("clock.go")
		files[command+"/timemachine_amd64.s"] = harness.Testdata("clock_amd64.s")
		build.Args = append(build.Args, command)
	}
	overlay, _ := json.Marshal(map[string]any{"Replace": files}) // strings always encode
	if err := os.WriteFile(overlayFile, overlay, 0o600); err != nil {
		return "", err
	}
	if _, _, err := harness.Output(build); err != nil {
		return "", err
	}
	_, _, err = harness.Output(exec.Command("cc", "-O2", "-shared", "-fPIC", "-o", filepath.Join(dir, redisClock),
		harness.Testdata("redis_clock.c"), "-ldl"))
	return dir, err
})
