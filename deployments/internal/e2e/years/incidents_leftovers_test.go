//go:build years && linux && amd64

package years

import (
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// leftovers renames a prepaid budget, and removes a record while a region is partitioned. Once both customers are
// erased, no Redis may have their names, and undoing the rename must not bring back the balance.
func leftovers(s *seller) {
	rename := func(name string) {
		s.apply("leftovers", plan("user", "month", "local_first"),
			"{key: customer, rate_limits: [{name: "+name+", quota: {prepaid: true, enforcement: local_first}}]}")
	}
	ann := account{"leftovers", "customer", "leaving-ann"}
	bob := account{"leftovers", "user", "leaving-bob"}
	rename("credit")
	s.topUp(ann, 5000)
	s.change("set", bob, object{"limit": 10})
	s.propagate()
	if s.noRedisHas("*leaving-*") == nil {
		s.t.Fatal("no Redis key names the customers, so the test could not find leftovers")
	}
	rename("wallet")
	s.partition("ap")
	s.change("remove", bob, object{})
	time.Sleep(75 * time.Second) // the old accounts go after a minute, and a step would make the leader resend hints
	s.heal()
	s.wantAdmitted("ap", bob.request(500))

	s.travel(s.tomorrow())
	s.wantAdmitted("us", ann.request(5000))
	s.flush()
	for _, a := range []account{ann, bob} {
		s.ctl("customers", "erase", "--domain", a.domain, a.String(), "--yes", "--force")
	}
	s.propagate()
	s.travel(s.tomorrow().Add(day))
	s.await("the erased customers have left Redis", func() error { return s.noRedisHas("*leaving-*") })
	rename("credit")
	s.propagate()
	for _, region := range regionNames {
		s.wantDenied(region, ann.request(1))
	}
}

func (c *cluster) noRedisHas(pattern string) error {
	for name, r := range c.regions {
		client := redis.NewClient(&redis.Options{Addr: r.redisAddr})
		keys, err := client.Keys(c.t.Context(), pattern).Result()
		client.Close()
		if err != nil {
			return err
		}
		if len(keys) > 0 {
			return fmt.Errorf("%s has %q", name, keys)
		}
	}
	return nil
}
