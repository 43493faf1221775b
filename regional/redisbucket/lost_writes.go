package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// The leader notices that Redis has lost data when a line no longer knows its last report. If Redis loses only later
// writes, only the agents that made them can tell. So on each new connection, an agent looks for the receipt
// (abandoned_call.go) of its last charge. If that is gone, it flags the line. The line's next batch then looks like the
// first after a break, for which the leader adds a warning to the export.

// lastCharge identifies the last call that has charged budgets in a partition.
type lastCharge struct {
	receipt string
	number  uint64
	shard   int
	at      time.Time
}

// lastCharges has the last charge of each partition.
type lastCharges struct {
	mu          sync.Mutex
	byPartition [maxPartitions]lastCharge
}

// note remembers a call, if it has charged a budget. Its waiters must have their answers, and not be woken yet.
func (l *lastCharges) note(c *call) {
	for _, g := range c.groups {
		if len(g.budgets) == 0 || g.budgets[0].Cost == 0 || !g.waiters[0].admitted() {
			continue
		}
		charge := lastCharge{string(c.receipt), c.number, usage.ShardOf(g.budgets[0].Key), time.Now()}
		l.mu.Lock()
		l.byPartition[c.partition] = charge
		l.mu.Unlock()
		return
	}
}

// recent returns the charges whose receipts have not expired, by partition.
func (l *lastCharges) recent() map[int]lastCharge {
	const trustedFor = time.Duration(receiptLife)*time.Millisecond - 5*time.Minute // the clocks of servers differ
	l.mu.Lock()
	defer l.mu.Unlock()
	all := map[int]lastCharge{}
	for partition, charge := range l.byPartition {
		if time.Since(charge.at) < trustedFor {
			all[partition] = charge
		}
	}
	return all
}

// forget drops a charge, unless a later one has replaced it.
func (l *lastCharges) forget(partition int, charge lastCharge) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byPartition[partition].number == charge.number {
		l.byPartition[partition] = lastCharge{}
	}
}

// isLost reports whether the server has answered with an older receipt, or none. In a cluster, a node that does not
// have the partition answers with an error.
func (charge lastCharge) isLost(receipt *redis.StringCmd) bool {
	digits, _, _ := strings.Cut(receipt.Val(), " ")
	number, err := strconv.ParseUint(digits, 10, 64)
	return errors.Is(receipt.Err(), redis.Nil) || err == nil && number < charge.number
}

// flagLostWrites checks the server of a connection. It must run before new charges overwrite the receipts. If the
// server refuses a command, the next connection checks again.
//
// An error means that the connection must not be used, because replies may still arrive on it. go-redis keeps a new
// connection unless its handshake fails, so the next call would read such a reply as its own. After a MOVED, it would
// then be sent again, and charge twice.
func (s *Store) flagLostWrites(ctx context.Context, cn *redis.Conn) error {
	charges := s.budgets.lastCharges.recent()
	if len(charges) == 0 {
		return nil
	}
	receipts := map[int]*redis.StringCmd{}
	var cmds []redis.Cmder
	for partition, charge := range charges {
		receipts[partition] = redis.NewStringCmd(ctx, "get", charge.receipt)
		cmds = append(cmds, receipts[partition])
	}
	if err := tryEach(ctx, cn, cmds...); err != nil {
		return fmt.Errorf("read receipts: %w", err)
	}
	for partition, charge := range charges {
		receipt := receipts[partition]
		if err := receipt.Err(); err != nil && !answered(err) {
			return fmt.Errorf("read receipts: %w", err)
		}
		if !charge.isLost(receipt) {
			continue
		}
		switch err := cn.HSet(ctx, s.budgets.line(charge.shard).head, "lostWrites", 1).Err(); {
		case err == nil:
			s.budgets.lastCharges.forget(partition, charge)
		case !answered(err):
			return fmt.Errorf("flag lost writes: %w", err)
		}
	}
	return nil
}
