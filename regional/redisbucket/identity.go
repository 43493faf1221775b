package redisbucket

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// errNotUsable: the server answers, but buckets must not be kept on it.
var errNotUsable = errors.New("this redis server cannot hold the region's buckets")

// history holds the incarnations that this process has seen at its address.
type history struct {
	current string
	// hadSession says that current had a session while this process saw it.
	hadSession bool
	// replaced is the last ended incarnation that had a session. If none had one, it is the first
	// that ended.
	replaced string
	ended    map[string]bool
}

// Replaced returns an incarnation that this process saw end at its address, empty if it saw none.
// The coordinator may end its session at once.
func (s *Store) Replaced() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.history.replaced
}

// recordIncarnation records the incarnation that the server answered with. It refuses one that has
// ended before: then two servers share the address.
func (s *Store) recordIncarnation(incarnation string, session bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	l := &s.history
	if l.ended[incarnation] {
		return fmt.Errorf("%w: it is incarnation %s, which %s has replaced: two servers answer at one address, or old data was restored; if you have restored it, restart the agents of this region",
			errNotUsable, incarnation, l.current)
	}
	if incarnation != l.current {
		s.metrics.incarnations.Inc()
		if l.current != "" {
			s.log.Warn("Redis was restarted or replaced, or has lost data: the region begins anew, and gets new leases within seconds",
				"incarnation", incarnation, "replaced", l.current)
			if l.ended == nil {
				l.ended = make(map[string]bool)
			}
			l.ended[l.current] = true
			if l.hadSession || l.replaced == "" {
				l.replaced = l.current
			}
		} else {
			s.log.Info("Redis found", "incarnation", incarnation)
		}
		l.current, l.hadSession = incarnation, false
	}
	l.hadSession = l.hadSession || session
	return nil
}

// identify checks that the server is a primary, and continues the incarnation of its data or begins
// a new one. It runs on every new connection before its first use (fresh), and from time to time on
// an old one.
func (s *Store) identify(ctx context.Context, cn *redis.Conn, fresh bool) error {
	run, replid, keeps := s.cfg.ServerID, s.cfg.ServerID, 0
	if s.cfg.ServerID == "" {
		if err := s.checkRights(ctx, cn, fresh); err != nil {
			return fmt.Errorf("identify redis server: %w", err)
		}
		// INFO needs one round trip, and has the role, too.
		sections := []any{"info", "server", "replication"}
		if fresh {
			sections = append(sections, "memory", "persistence")
		}
		cmd := redis.NewStringCmd(ctx, sections...)
		if err := cn.Process(ctx, cmd); err != nil {
			return fmt.Errorf("identify redis server: %w", err)
		}
		info := parseInfo(cmd.Val())
		if err := usable(info); err != nil {
			return fmt.Errorf("identify redis server: %w", err)
		}
		if fresh {
			s.warn(info)
		}
		run, replid, keeps = info["run_id"], info["master_replid"], s.keeps(info)
	}
	if fresh {
		if _, err := cn.Pipelined(ctx, func(p redis.Pipeliner) error {
			for _, sc := range s.scripts.all {
				p.ScriptLoad(ctx, sc.source)
			}
			return nil
		}); err != nil {
			return fmt.Errorf("load scripts: %w", err)
		}
	}
	sc := s.scripts.incarnate
	reply, err := runValues(ctx, cn, sc, evalsha(sc, []string{s.stateKey}, []any{rand.Text(), run, replid, s.wakeAfter(), s.cfg.Region, keeps}))
	if err != nil {
		return fmt.Errorf("find incarnation: %w", err)
	}
	if err := ownData(reply); err != nil {
		return err
	}
	id, ok := reply[0].(string)
	if !ok || id == "" {
		return fmt.Errorf("find incarnation: unexpected reply %v", reply)
	}
	// The script may have ended an incarnation that this process has never seen. Replaced must not
	// name that one.
	if created, _ := reply[1].(int64); created == 1 && !s.clockWentBack(reply) {
		s.log.Info("new incarnation of the regional store", "incarnation", id, "before", reply[2], "run_id", run, "replid", replid)
	}
	s.replacedOldData(reply)
	return s.recordIncarnation(id, false)
}

// ownData checks that a reply of incarnate.lua is about data of this region.
func ownData(reply []any) error {
	if len(reply) != 4 {
		return fmt.Errorf("find incarnation: reply of %d words instead of 4", len(reply))
	}
	if owner, _ := reply[2].(string); reply[0] == "" {
		return bucket.OtherRegion(owner)
	}
	return nil
}

// clockWentBack reports whether a reply of incarnate.lua says that an incarnation ended because of
// the server's clock. If so, it logs a warning.
func (s *Store) clockWentBack(reply []any) bool {
	ahead, _ := reply[3].(int64)
	if ahead > 0 {
		s.metrics.clockSteps.Inc()
		s.log.Warn("the clock of the region's Redis went back: all leases are void and buckets begin empty, once; check the time synchronisation of that machine",
			"by", quota.Micros(ahead).Duration(), "incarnation", reply[0], "before", reply[2])
	}
	return ahead > 0
}

// usable refuses a server that is not a primary, is too old or does not identify itself.
func usable(info map[string]string) error {
	if role := info["role"]; role != "master" {
		return fmt.Errorf("%w: its role is %q, not master", errNotUsable, role)
	}
	version := info["redis_version"]
	major, _, _ := strings.Cut(version, ".")
	if n, err := strconv.Atoi(major); err != nil || n < 7 {
		return fmt.Errorf("%w: its version is %q, 7.0 or later is needed", errNotUsable, version)
	}
	if info["run_id"] == "" || info["master_replid"] == "" {
		return fmt.Errorf("%w: INFO has no run_id or master_replid, so lost data could not be noticed", errNotUsable)
	}
	return nil
}

// keeps returns what incarnate.lua needs to know of a server that has another run_id or replication id than before: 2 if
// it keeps its data all the same, and 1 if it was no replica since it has this replication id. Redis also takes a new one
// when the first replica of a primary comes, or the last one has been away for long. Then no data is lost, and
// there is no second id. After a fail-over, that is the id of the other server.
func (s *Store) keeps(info map[string]string) int {
	second := info["master_replid2"]
	switch {
	case s.cfg.Durable:
		return 2
	case second != "" && strings.Trim(second, "0") == "":
		return 1
	}
	return 0
}

// warn logs, once, settings of the server by which it loses buckets.
func (s *Store) warn(info map[string]string) {
	s.mu.Lock()
	first := !s.warned
	s.warned = true
	s.mu.Unlock()
	if policy := info["maxmemory_policy"]; first && policy != "noeviction" {
		s.log.Warn("redis may evict buckets, and an evicted bucket counts as refilled: set maxmemory-policy noeviction", "maxmemory_policy", policy)
	}
	if first && s.cfg.Durable && info["aof_enabled"] == "0" {
		s.log.Warn("redis forgets what was spent since its last snapshot when it restarts: set appendonly yes, or leave out redis_durable")
	}
}

// parseInfo reads the field:value lines of INFO.
func parseInfo(text string) map[string]string {
	info := make(map[string]string)
	for line := range strings.Lines(text) {
		if k, v, ok := strings.Cut(strings.TrimRight(line, "\r\n"), ":"); ok {
			info[k] = v
		}
	}
	return info
}
