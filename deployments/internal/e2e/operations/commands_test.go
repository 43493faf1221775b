package operations

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// operatorsDay is a cluster with a token bucket for each user and a fixed window for each team, both of the same size.
type operatorsDay struct {
	*harness.Deployment
	t     *testing.T
	began time.Time
	// limit is the hourly limit now, and highest the highest so far.
	limit, highest int
	// serving are the regions that have standing shares.
	serving []*harness.Region
	clients int
	// admitted is what the client who has spent everything got in all.
	admitted                    int
	wrongDenials, steadyDenials int
}

func hourlyForUsersAndTeams(limit int) string {
	return fmt.Sprintf(`domain: shop
descriptors:
- {key: user, rate_limit: {unit: hour, requests_per_unit: %[1]d, quota: {enforcement: strict}}}
- {key: team, rate_limit: {unit: hour, requests_per_unit: %[1]d,
    quota: {enforcement: strict, algorithm: fixed_window, standing_share: 0.9}}}
`, limit)
}

// beginDay starts three regions with a limit. Unlike those of harness.Start, its rules can be edited by commands.
func beginDay(t *testing.T, limit int) *operatorsDay {
	t.Helper()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"ap", "eu", "us"}})
	region := func(name string) *harness.Region {
		r := &harness.Region{Redis: redistest.Run(t)}
		r.Agent = c.StartAgent(t, name+"-1", r.Redis.URL(), c.Endpoints, harness.PatientRedis)
		return r
	}
	d := &operatorsDay{t: t, began: time.Now()}
	d.Deployment = &harness.Deployment{Cluster: c, US: region("us"), EU: region("eu"), AP: region("ap")}
	d.serving = d.Regions()
	d.setLimit(limit)
	for _, r := range d.serving {
		harness.AwaitReady(t, r.URL())
	}
	return d
}

func (d *operatorsDay) admits(r *harness.Region, client string, hits int) bool {
	d.t.Helper()
	return r.Check(d.t, fmt.Sprintf("domain=shop&%s&hits=%d", client, hits)).Status == http.StatusOK
}

func (d *operatorsDay) newClient(key string) string {
	d.clients++
	return fmt.Sprintf("%s=new-%d", key, d.clients)
}

// command runs quoratectl, and returns its warnings.
func (d *operatorsDay) command(args ...string) string {
	d.t.Helper()
	_, stderr, err := harness.Output(d.Command(args...))
	harness.Must(d.t, err)
	return string(stderr)
}

func (d *operatorsDay) setLimit(limit int) string {
	d.t.Helper()
	dir := d.t.TempDir()
	harness.Write(d.t, dir, "shop.yaml", hourlyForUsersAndTeams(limit))
	d.limit = limit
	d.highest = max(d.highest, limit)
	return d.command("rules", "apply", filepath.Join(dir, "shop.yaml"), "--yes")
}

// judge lets all kinds of clients ask after a command. On a slow machine, the command may have warned that it is not in
// effect yet, and only then do they wait.
func (d *operatorsDay) judge(step, warnings string) {
	d.t.Helper()
	if strings.Contains(warnings, notInEffect) {
		d.awaitCensus()
	}
	d.wrongDenials += d.denialsOfNewClients()
	d.awaitWholeLimit(d.newClient("user"))
	d.awaitWholeLimit(d.newClient("team"))
	if !d.admits(d.US, "user=steady", 1) {
		d.steadyDenials++
	}
	d.spendAll()
	bound := d.highest + int(float64(d.highest)*time.Since(d.began).Hours()) + 1
	d.t.Logf("after %s: %d wrong denials, %d of the steady client, and %d of at most %d for the spent one",
		step, d.wrongDenials, d.steadyDenials, d.admitted, bound)
	if d.wrongDenials > 0 || d.admitted > bound {
		d.t.FailNow()
	}
}

// notInEffect is part of a command's warning that there has been no census yet.
const notInEffect = "can deny too much"

func (d *operatorsDay) awaitCensus() {
	d.t.Helper()
	conn, err := grpc.NewClient(d.Endpoints, grpc.WithTransportCredentials(insecure.NewCredentials()))
	harness.Must(d.t, err)
	defer conn.Close()
	harness.Await(d.t, "the census is in effect", func() error {
		regions, err := quoratev1.NewAdminClient(conn).ListRegions(d.t.Context(), &quoratev1.ListRegionsRequest{})
		if caution := regions.GetCaution(); caution != nil {
			return fmt.Errorf("have %v", caution)
		}
		return err
	})
}

// denialsOfNewClients asks each region for a fifth of the limit, which fits every standing share of the day.
func (d *operatorsDay) denialsOfNewClients() (denials int) {
	for _, r := range d.serving {
		for _, key := range []string{"user", "team"} {
			if !d.admits(r, d.newClient(key), d.limit/5) {
				denials++
			}
		}
	}
	return denials
}

// awaitWholeLimit has a client take 95 % of the limit in one region. The refill could not bring that within the wait.
func (d *operatorsDay) awaitWholeLimit(client string) {
	d.t.Helper()
	const parts = 20
	got := 0
	harness.Await(d.t, client+" gets the limit", func() error {
		for ; got < parts-1; got++ {
			if !d.admits(d.US, client, d.limit/parts) {
				return fmt.Errorf("they have %d of %d", got*d.limit/parts, d.limit)
			}
		}
		return nil
	})
}

// spendAll has one client take what they can get in all regions.
func (d *operatorsDay) spendAll() {
	const hits = 10
	for _, r := range d.serving {
		for d.admits(r, "user=spent", hits) {
			d.admitted += hits
		}
	}
}

func TestADayOfCommandsDeniesNobodyWhoHasRoom(t *testing.T) {
	t.Parallel()
	const limit = 300
	d := beginDay(t, limit)
	d.judge("the start", "")
	// These records stand for the other clients of eu.
	_, err := d.EU.Redis.Do("EVAL",
		`for i = 1, 60000 do redis.call('SET', 'quorate:b:{shop|user=old-' .. i .. '}', '0 0 none') end`, "0")
	harness.Must(t, err)

	d.serving = []*harness.Region{d.US, d.AP}
	d.judge("a drain", d.command("regions", "drain", "eu"))
	d.serving = d.Regions()
	d.judge("the return", d.command("regions", "add", "eu"))
	d.judge("a new weight", d.command("regions", "add", "ap", "--weight", "2"))
	if d.steadyDenials > 0 {
		t.Error("changes of the regions have denied the steady client")
	}

	d.setLimit(3)
	d.limit = limit
	d.judge("a rollback", d.command("rules", "rollback", "1", "--domain", "shop", "--yes"))

	suspended := d.newClient("user")
	d.command("limits", "set", "--domain", "shop", suspended, "3/hour", "--for", "1h", "--reason", "test")
	d.judge("a temporary limit", d.command("limits", "rm", "--domain", "shop", suspended))
	d.awaitWholeLimit(suspended)

	d.serving = []*harness.Region{d.US, d.AP}
	d.command("regions", "drain", "eu")
	d.EU.Stop(t)
	d.judge("a removal", d.command("regions", "rm", "eu"))
	d.judge("a raise", d.setLimit(2*limit))
}

func TestACommandSaysWhichLimitsStayShort(t *testing.T) {
	t.Parallel()
	d := beginDay(t, 300)
	_, err := d.EU.Redis.Do("ACL", "SETUSER", "default", "-scan")
	harness.Must(t, err)
	if have := d.command("regions", "drain", "eu"); !strings.Contains(have, "  shop/user: for up to 6") {
		t.Errorf("the drain warns:\n%s", have)
	}
	harness.Await(t, "doctor names the cause", func() error {
		report, _, _ := harness.Output(d.Command("doctor")) // one coordinator is not healthy
		if !strings.Contains(string(report), "region eu cannot list its keys: SCAN is refused") {
			return fmt.Errorf("have:\n%s", report)
		}
		return nil
	})
}

// The operator stops the region's agents as soon as the command returns.
func TestADrainWaitsForARedisThatStalls(t *testing.T) {
	t.Parallel()
	d := beginDay(t, 300)
	_, err := d.EU.Redis.Do("CLIENT", "PAUSE", "4000")
	harness.Must(t, err)
	if have := d.command("regions", "drain", "eu", "--wait", "3m"); strings.Contains(have, notInEffect) {
		t.Errorf("the drain warns:\n%s", have)
	}
	d.EU.Stop(t)
	d.awaitWholeLimit(d.newClient("user"))
}
