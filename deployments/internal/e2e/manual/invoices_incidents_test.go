//go:build clients

package manual

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// incident is a failure or an edit, during which customers go on calling. It must change no invoice.
type incident func(co *company, t *testing.T, calls func())

// meet lets each customer call before and during an incident, and waits until all of that is booked.
func (co *company) meet(t *testing.T, play incident) {
	co.forEach(t, func(c *customer) { c.call(t) })
	play(co, t, func() {
		co.forEach(t, func(c *customer) {
			running := c.running
			c.running = nil
			for _, call := range running {
				if call.customLimit == c.customLimit {
					c.settle(t, call)
				} else { // its whole report would count under the higher limit
					c.running = append(c.running, call)
				}
			}
			c.call(t)
		})
	})
	harness.Await(t, "the export has all calls", func() error {
		charged := map[string]string{}
		for _, row := range exportRows(t, co.export(t, co.domain), "false") {
			if row["budget"] == co.budget {
				charged[row[co.key]] = row["charged"]
			}
		}
		for _, c := range co.customers {
			if want := strconv.Itoa(c.books.charged); !c.isErased && charged[c.name] != want {
				return fmt.Errorf("%s is charged %q, want %s", c.name, charged[c.name], want)
			}
		}
		return nil
	})
}

// partitionAndRename renames the counter while eu is partitioned, so the regions serve under different names.
func (co *company) partitionAndRename(t *testing.T, calls func()) {
	co.euLink.Cut()
	former := co.budget
	co.budget += "-2"
	co.applyRules(t, strings.ReplaceAll(co.rules, "counter: "+former, "counter: "+co.budget+", was: "+former))
	calls()
	co.euLink.Heal()
}

// loseRedis replaces the Redis of us with an empty one, which has not reported its last writes.
func (co *company) loseRedis(t *testing.T, calls func()) {
	harness.Must(t, co.usRedis.Kill())
	calls()
	harness.Must(t, co.usRedis.Restart(false))
	harness.AwaitReady(t, co.us)
}

// restore loses the coordinator's disk after a backup. The regions keep what they serve meanwhile.
func (co *company) restore(t *testing.T, calls func()) {
	co.export(t, co.domain)
	backup := filepath.Join(co.dir, "backup.json")
	co.Ctl(t, "cluster", "backup", backup)
	co.Coordinators[0].Kill(t)
	calls()
	harness.Must(t, os.RemoveAll(filepath.Join(co.Dir, "data")))
	co.Coordinators[0].Start(t, "--restore", backup)
}
