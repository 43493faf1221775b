package regional

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	node "github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const hashedPlan = `{domain: api, descriptors: [{key: user, hash_value: true, rate_limit: {
  unit: year, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: local_first}}}]}`

// settlingCluster is a real coordinator and a real Redis, with the rules hashedPlan.
type settlingCluster struct {
	leader
	t       *testing.T
	dataDir string
	redis   *redistest.Server
}

func startSettlingCluster(t *testing.T, version quota.ClusterVersion) *settlingCluster {
	c := &settlingCluster{t: t, redis: redistest.Run(t)}
	c.leader = startLeader(t, func(cfg *node.Config) {
		cfg.ClusterVersion = version
		c.dataDir = cfg.DataDir
	})
	c.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: hashedPlan}}})
	return c
}

func (c *settlingCluster) startAgent() *running {
	a := startAgent(c.t, c.redis.URL(), func(cfg *Config) { cfg.ClientToken = settlersToken }, c.addr)
	a.ready(c.t)
	return a
}

// reserve reserves 500, and waits until that is booked.
func (c *settlingCluster) reserve(a *running, user string) (reservation string) {
	check := fmt.Sprintf(`{"domain": "api", "descriptors": [{"user": %q}], "hits": 500, "reserve": true}`, user)
	eventually(c.t, "the reservation is admitted", func() bool {
		reservation = postJSON(c.t, a.Agent, "/v1/check", check).Reservation
		return reservation != ""
	})
	c.awaitUsed(user, 500)
	return reservation
}

func (c *settlingCluster) awaitUsed(user string, want uint64) {
	c.t.Helper()
	key := quota.Key("api|user==" + rules.Digest(user))
	eventually(c.t, fmt.Sprint(user, " has used ", want), func() (ok bool) {
		c.books(c.t, func(b *budget.Books) { ok = b.Usage(key).TotalUsed().Tokens == quota.Whole(want) })
		return ok
	})
}

func (c *settlingCluster) keptSettlements() (n int) {
	c.books(c.t, func(b *budget.Books) { n = b.DeferredSettlements() })
	return n
}

func (c *settlingCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// stores reports whether any file of the coordinator contains a text.
func (c *settlingCluster) stores(text string) (found bool) {
	c.must(filepath.WalkDir(c.dataDir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		found = found || bytes.Contains(content, []byte(text))
		return err
	}))
	return found
}

func (c *settlingCluster) erase(key, value string) (accounts uint32) {
	conn, err := grpc.NewClient(c.addr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	c.must(err)
	defer conn.Close()
	req := &quoratev1.EraseCustomerRequest{Domain: "api", Keys: map[string]string{key: value}, Force: true}
	resp, err := quoratev1.NewErasuresClient(conn).EraseCustomer(c.t.Context(), req)
	c.must(err)
	return resp.GetAccounts()
}

func TestHashedValuesReachNoCoordinatorsStorage(t *testing.T) {
	t.Parallel()
	c := startSettlingCluster(t, quota.NewestVersion)
	a := c.startAgent()
	reservation := c.reserve(a, "secret-copied")
	c.reserve(a, "secret-handed")
	c.must(c.redis.Kill())

	postJSON(t, a.Agent, "/v1/settle", settleBody(reservation, 100))
	eventually(t, "the coordinator has a copy", func() bool { return c.keptSettlements() == 1 })
	handed := Descriptor{Entries: []rules.Entry{{Key: "user", Value: "secret-handed"}}}
	byDescriptors, err := enforce.Settlement(Request{Domain: "api", Descriptors: []Descriptor{handed}}, 500, 200)
	c.must(err)
	byDescriptors.AfterReserve = true
	if _, err := a.settler.Settle(t.Context(), "key", byDescriptors); !errors.Is(err, once.ErrDeferred) {
		t.Fatalf("have %v, want %v", err, once.ErrDeferred)
	}
	a.stop(t)
	if have := c.keptSettlements(); have != 2 {
		t.Errorf("after the stop, the coordinator has %d settlements, want 2", have)
	}

	c.must(c.redis.Restart(false))
	c.startAgent()
	c.awaitUsed("secret-copied", 100)
	c.awaitUsed("secret-handed", 200)

	c.erase("user", "secret-unused")
	c.erase("usr", "secret-misspelt")
	if have := c.erase("user", "secret-copied"); have != 1 {
		t.Errorf("%d accounts are erased, want 1", have)
	}
	c.awaitUsed("secret-copied", 0)
	if c.stores("secret-") || !c.stores(rules.Digest("secret-unused")) {
		t.Error("the coordinator's files must have the digests, and no secret")
	}
}

func TestAnErasureFindsAnAccountFromBeforeItsKeyWasHashed(t *testing.T) {
	t.Parallel()
	c := &settlingCluster{t: t, leader: startLeader(t)}
	topUp := budget.Change{Key: ann, ID: "order", TopUp: quota.Token}
	c.edit(t, ledger.Post{Command: budget.Command{Amendment: &budget.Amendment{Changes: []budget.Change{topUp}}}})
	c.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: hashedPlan}}})
	if first, second := c.erase("user", "ann"), c.erase("user", "ann"); first != 1 || second != 0 {
		t.Errorf("two erasures find %d and %d accounts, want 1 and 0", first, second)
	}
}

func TestAReservationHoldsDigests(t *testing.T) {
	t.Parallel()
	const plans = `{domain: api, descriptors: [{key: user, value: "secret-*", hash_value: true, descriptors: [
  {key: model, rate_limit: {unit: hour, requests_per_unit: 1000, quota: {enforcement: per_region}}}]}]}`
	const check = `{"domain": "api", "hits": 900, "reserve": true,
  "descriptors": [{"model": "m", "user": "secret-canary"}, {"usr": "secret-canary"}]}`
	for _, version := range []quota.ClusterVersion{quota.OldestVersion, quota.NewestVersion} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			t.Parallel()
			c := startSettlingCluster(t, version)
			c.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: plans}}})
			a := c.startAgent()
			var id string
			reserves := func() bool {
				id = postJSON(t, a.Agent, "/v1/check", check).Reservation
				return id != ""
			}
			eventually(t, "the reservation is admitted", reserves)
			_, encoded, _ := strings.Cut(id, ".")
			contents, err := base64.RawURLEncoding.DecodeString(encoded)
			c.must(err)
			if bytes.Contains(contents, []byte("canary")) {
				t.Errorf("the reservation has the secret: %s", contents)
			}
			postJSON(t, a.Agent, "/v1/settle", settleBody(id, 10))
			if !reserves() {
				t.Error("the refund has not reached the rate limit")
			}
		})
	}
}
