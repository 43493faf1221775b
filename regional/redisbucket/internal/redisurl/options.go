package redisurl

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Options are the query parameters of a Redis URL: those of go-redis, and quorate's own sharded and partitions.
// Options that would break the store, such as retries, are ignored with a warning.
type Options struct {
	// Sharded declares a sharding proxy that cannot be detected, because it does not answer CROSSSLOT.
	Sharded    bool
	SkipVerify bool
	Client     *redis.Options // nil without options
	// Refused has a sentence for each option that would break the store. The URL stays valid, because other programs may
	// share it.
	Refused []string
	// partitions is over how many hash slots of a Redis Cluster the region is spread, 0 for the default.
	partitions int
}

// maxPartitions is the default of partitions, and its largest value: a line of budgets cannot be divided.
const maxPartitions = usage.Shards

// parseOptions reads the query of a URL for a store at a.
func (a *Address) parseOptions(query string) error {
	if query == "" {
		return nil
	}
	q, _ := url.ParseQuery(query) // go-redis skips malformed pairs, too
	if text := q.Get("sharded"); q.Has("sharded") {
		var err error
		a.Sharded, err = strconv.ParseBool(text)
		if err != nil || a.Kind != Single {
			return errors.New("has an invalid sharded option: it must be true or false, and requires a single address")
		}
		q.Del("sharded")
	}
	if err := a.takePartitions(q); err != nil {
		return err
	}
	if a.Kind != Single && q.Has("db") {
		return errors.New("has the option db: put the database after the primary's name instead; a cluster has none")
	}
	scheme := "redis"
	if a.TLS {
		scheme = "rediss"
	}
	o, err := redis.ParseURL(scheme + "://host?" + q.Encode())
	if err != nil {
		return fmt.Errorf("has an unknown or invalid option: %s", firstBadOption(scheme, query))
	}
	if q.Get("db") != "" {
		a.DB = o.DB
	}
	a.Client, a.SkipVerify = o, a.TLS && o.TLSConfig.InsecureSkipVerify
	for _, name := range slices.Sorted(maps.Keys(q)) {
		if why := refuseOption(name, o); why != "" {
			a.Refused = append(a.Refused, name+": "+why)
		}
	}
	return nil
}

// firstBadOption returns the name of the first option that go-redis refuses. Its own error would show values, and later
// names, which can be the rest of a password with an &.
func firstBadOption(scheme, query string) string {
	for pair := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(pair, "=")
		if pair == "" || name == "sharded" || name == "partitions" {
			continue
		}
		value, _ = url.QueryUnescape(value) // empty if it is malformed
		if _, err := redis.ParseURL(scheme + "://host?" + url.Values{name: {value}}.Encode()); err != nil {
			return name
		}
	}
	return ""
}

// takePartitions reads the option partitions, and takes it out of q.
func (a *Address) takePartitions(q url.Values) error {
	given := q["partitions"]
	if len(given) == 0 {
		return nil
	}
	count, err := strconv.Atoi(given[0])
	if err != nil || count < 1 || count > maxPartitions || len(given) > 1 || a.Kind != Cluster {
		const format = "has an invalid partitions option: it must be a single number from 1 to %d, " +
			"and requires redis+cluster://"
		return fmt.Errorf(format, maxPartitions)
	}
	a.partitions = count
	q.Del("partitions")
	return nil
}

// PartitionCount returns into how many partitions the region is divided. That is 1 outside a cluster.
func (a *Address) PartitionCount() int {
	if a.Kind != Cluster {
		return 1
	}
	return cmp.Or(a.partitions, maxPartitions)
}

// refuseOption says why an option cannot be used, and takes it out of o. It is empty for one that is used.
func refuseOption(name string, o *redis.Options) (why string) {
	timeouts := map[string]*time.Duration{
		"dial_timeout": &o.DialTimeout, "read_timeout": &o.ReadTimeout,
		"write_timeout": &o.WriteTimeout, "pool_timeout": &o.PoolTimeout,
	}
	counts := map[string]*int{
		"pool_size": &o.PoolSize, "min_idle_conns": &o.MinIdleConns, "max_idle_conns": &o.MaxIdleConns,
		"max_active_conns": &o.MaxActiveConns, "max_concurrent_dials": &o.MaxConcurrentDials,
	}
	switch timeout, count := timeouts[name], counts[name]; {
	case name == "max_retries" && o.MaxRetries >= 0, strings.HasSuffix(name, "_retry_backoff"):
		return "calls are never retried because they could be charged twice"
	case strings.HasPrefix(name, "pipeline_"):
		return "the store sizes its pipelines itself"
	case name == "protocol" && o.Protocol != 2 && o.Protocol != 3:
		o.Protocol = 0
		return "must be 2 or 3"
	case timeout != nil && *timeout < 0:
		*timeout = 0
		return "without a timeout, one call could block all requests indefinitely"
	case count != nil && (*count < 0 || *count > maxConnections):
		*count = 0
		return fmt.Sprintf("must be 0 to %d", maxConnections)
	}
	return ""
}

// maxConnections bounds the options that count connections. One address has no more ports to connect from.
const maxConnections = 1 << 16
