package redisbucket

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/transport/dns"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/internal/redisurl"
)

// checkTimeout is the default for timeouts that cfg does not set. A check may run far from the server.
const checkTimeout = 3 * time.Second

// Check is a preflight test of a Redis server. It charges a rate limit and a budget as an agent would, and returns a
// description of the server. It logs the same warnings and returns the same errors as an agent. It writes only
// temporary keys below the prefix, so it is safe on a live region. It is for quorate's own use.
func Check(ctx context.Context, cfg Config) (about string, err error) {
	prefix := cfg.withDefaults().Prefix
	cfg.Prefix = prefix + "check:" + rand.Text()[:8] + ":"
	cfg.Timeout, cfg.DialTimeout, cfg.Budget = cmp.Or(cfg.Timeout, checkTimeout), cmp.Or(cfg.DialTimeout, checkTimeout), checkTimeout
	s, err := New(cfg)
	if err != nil {
		return "", err
	}
	defer s.Close() //nolint:errcheck // all answers are read
	s.keyRight = prefix
	dns.System().Prefetch(s.address.Hosts...)
	dns.System().Await(ctx, s.address.Hosts[0])
	st, err := s.State(ctx)
	if err != nil {
		return "", cmp.Or(s.Problem(), err)
	}
	about = s.describe(ctx)
	if err := errors.Join(s.tryRate(ctx, st), s.tryBudget(ctx), s.trySpread(ctx), s.checkOwner(ctx, prefix), s.removeTrial(context.WithoutCancel(ctx))); err != nil {
		return "", cmp.Or(s.Problem(), err)
	}
	if err := s.checkEviction(); err != nil {
		return "", err
	}
	return about, nil
}

// trialKey is the key of the rate and of the budget that Check uses.
const trialKey quota.Key = "check"

// tryRate asks twice for the only token of a bucket.
func (s *Store) tryRate(ctx context.Context, st bucket.State) error {
	one := quota.Capacity{Rate: quota.Rate{Tokens: quota.Token, Per: quota.MicrosOf(time.Hour)}, Burst: quota.Token}
	ask := bucket.Ask{Key: trialKey, Cost: quota.Token, Standing: bucket.Standing{Capacity: one, Base: one.Burst}}
	for _, want := range []bool{true, false} {
		res, err := s.Take(ctx, enforce.Take{Incarnation: st.Incarnation, Config: st.Config, Asks: []bucket.Ask{ask}})
		if err != nil {
			return fmt.Errorf("test a rate limit: %w", err)
		}
		if res.Admitted != want {
			return unusable("a bucket with one token does not admit exactly one request")
		}
	}
	return nil
}

// trySpread detects a proxy that shards silently. Such a proxy runs a script on the server of its first key, so a plain
// GET does not find the other keys that the script has written.
func (s *Store) trySpread(ctx context.Context) error {
	keys := []string{s.head(0) + "state"}
	for i := range 20 {
		keys = append(keys, s.head(0)+"spread:"+strconv.Itoa(i))
	}
	const write = "for i = 2, #KEYS do redis.call('SET', KEYS[i], '1', 'PX', 60000) end return 1"
	err := s.commands().Eval(ctx, write, keys).Err()
	for _, key := range keys[1:] {
		if err == nil {
			err = s.commands().Get(ctx, key).Err()
		}
	}
	if errors.Is(err, redis.Nil) {
		err = unusable("it spreads the keys of one script over several servers: add ?sharded=true to the URL")
	}
	return errors.Join(err, s.commands().Eval(ctx, removeKeys, keys, 2).Err())
}

// removeKeys deletes the KEYS from index ARGV[1] on. As a script, it reaches the same server as the scripts that wrote
// them, even behind a sharding proxy.
const removeKeys = "for i = ARGV[1] + 0, #KEYS do redis.call('PEXPIRE', KEYS[i], '0') end return 1"

// tryBudget charges a late cost and then a plain check, and finds each in the next batch.
func (s *Store) tryBudget(ctx context.Context) error {
	if _, err := s.budgets.Take(ctx, []usage.Check{{Key: trialKey, Cost: quota.Token, MaxUsed: quota.Token}}); err != nil {
		return fmt.Errorf("test a budget: %w", err)
	}
	sealed, err := s.sealTrialCharge(ctx, 1)
	if err != nil {
		return fmt.Errorf("test a budget: %w", err)
	}
	if err := s.tryPlainCheck(ctx, sealed); err != nil {
		return fmt.Errorf("test a local-first budget: %w", err)
	}
	return nil
}

// tryPlainCheck answers a sealed batch, and then charges a local-first budget through the charge log. It warns if the
// server or the user's permissions rule that out.
func (s *Store) tryPlainCheck(ctx context.Context, sealed usage.Batch) error {
	const class, window = "check", 3600 * quota.Second
	answer := usage.Answer{Shard: sealed.Shard, To: sealed.ID, Last: sealed.ID}
	answer.Mark.Classes = []uint32{usage.ClassID(class)}
	if err := s.budgets.Apply(ctx, []usage.Answer{answer}); err != nil {
		return err
	}
	verdicts, err := s.budgets.Take(ctx, []usage.Check{{
		Key: trialKey, Class: class, Cost: quota.Token, Need: quota.Token, Limit: 100 * quota.Token, Made: 1,
		Expires: window, LocalFirst: true, MayLog: true, Fallback: usage.Fallback{WindowEnd: window},
	}})
	if err != nil {
		return err
	}
	if _, err := s.sealTrialCharge(ctx, sealed.ID+1); err != nil {
		return err
	}
	if !verdicts[0].Logged {
		s.log.Warn("budgets will use a slower script: grant the Redis user +mget +append; " +
			"if it has them, the server does not support the charge log")
	}
	return nil
}

// sealTrialCharge seals a batch, which must have one charge of a token.
func (s *Store) sealTrialCharge(ctx context.Context, id uint64) (usage.Batch, error) {
	batches, _, err := s.budgets.Seal(ctx, usage.Only(usage.ShardOf(trialKey)), 0, id)
	if err != nil {
		return usage.Batch{}, err
	}
	if len(batches) != 1 || len(batches[0].Entries) != 1 || batches[0].Entries[0].Net != quota.Token {
		return usage.Batch{}, unusable("it did not store a budget charge")
	}
	return batches[0], nil
}

// commands returns the client for commands with one key.
func (s *Store) commands() redis.Cmdable {
	if s.cluster != nil {
		return s.cluster.client
	}
	return s.client.Load()
}

// checkOwner refuses a server that has the data of another region under prefix, or with other partitions.
func (s *Store) checkOwner(ctx context.Context, prefix string) error {
	if err := s.checkPartitions(ctx, prefix); err != nil {
		return err
	}
	owner, err := s.commands().HGet(ctx, prefix+strings.TrimPrefix(s.head(0), s.cfg.Prefix)+"state", "region").Result()
	switch {
	case errors.Is(err, redis.Nil):
	case err != nil:
		return fmt.Errorf("read the region's state: %w", err)
	case s.cfg.Region != "" && owner != s.cfg.Region:
		return bucket.OtherRegion(owner)
	}
	return nil
}

// removeTrial removes the keys that Check has written.
func (s *Store) removeTrial(ctx context.Context) error {
	parts := make([][]string, s.partitioning.count())
	for p := range parts {
		parts[p] = []string{s.head(p) + "state", s.writeCounterKey(p)}
	}
	shard := usage.ShardOf(trialKey)
	counted := &parts[shard%len(parts)]
	// tryBudget has left a receipt (abandoned_call.go), under the name for a store's first call.
	*counted = append(*counted, s.recordKey(trialKey), string(s.appendReceiptName(nil, shard%len(parts), 1, 0)))
	*counted = append(*counted, s.budgets.line(shard).hint(trialKey))
	for _, name := range s.budgets.line(shard).own {
		*counted = append(*counted, name.(string))
	}
	if s.cluster != nil {
		for _, tag := range tags {
			parts = append(parts, []string{recordName(s.cfg.Prefix, tag)})
		}
	}
	if _, err := s.commands().Pipelined(ctx, func(p redis.Pipeliner) error {
		for _, keys := range parts {
			p.Eval(ctx, removeKeys, keys, 1)
		}
		return nil
	}); err != nil {
		return fmt.Errorf("remove the keys %s*: %w", s.cfg.Prefix, err)
	}
	return nil
}

// describe names the server, and says how the store uses it.
func (s *Store) describe(ctx context.Context) string {
	info := parseInfo(s.commands().Info(ctx, "server").Val()) // empty if it is refused
	name := "Redis " + cmp.Or(info["redis_version"], "of unknown version")
	if v := info["valkey_version"]; v != "" {
		name = "Valkey " + v
	}
	switch {
	case s.cluster != nil:
		return name + ", a cluster"
	case s.address.Kind == redisurl.Sentinel:
		return name + ", a primary monitored by sentinels"
	case s.sharded():
		return name + ", sharded behind one address"
	}
	return name + ", one server"
}
