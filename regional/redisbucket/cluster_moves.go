package redisbucket

import (
	"context"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// This file tells a slot migration from a failover in a Redis Cluster. Both bring a partition (the region's keys in one
// hash slot) to another node. A migration keeps all data, so the incarnation can continue. A promoted replica may be
// missing the last writes, so a new incarnation must begin, which ends the region's leases.
//
// It was a migration if both nodes were primaries throughout: the new one has not been promoted or restarted, and the
// old one still has the ids that are stored in the partition. A node that has given up its last slot is no longer
// listed, so its ids from the previous check are used. In doubt, a new incarnation begins.

// recently is how long the last check's result stays valid for a node that is no longer found.
const recently = 10 * time.Second

// primaries are the nodes that had slots at one check.
type primaries struct {
	// at is when that check began, and confirmed when the last one began that found them unchanged.
	at, confirmed time.Time
	// lives and identities map node ids to the results of server.life and server.identity.
	lives, identities map[string]string
	// served are the partitions whose incarnations the check has compared with their nodes.
	served usage.Set
}

// life identifies an uninterrupted time as a primary: "run id:replication id", as arrive.lua expects it. A server that
// was never a replica has a wildcard for the second. Its replication id changes without data loss when it begins to
// send its writes to a replica, or to the target of an atomic slot migration.
func (sv server) life() string {
	if sv.neverReplica() {
		return sv.run + ":*"
	}
	return sv.run + ":" + sv.replid
}

// sources returns the space-separated lives of the nodes from which a partition can have migrated to the node to
// without loss. It is empty if to may itself have been restarted or promoted.
func (now primaries) sources(before primaries, to server) string {
	was, known := before.lives[to.node]
	sameProcess := !known || strings.HasPrefix(was, to.run+":")
	if steady := was == to.life() || sameProcess && to.neverReplica(); !steady {
		return ""
	}
	list := " "
	for _, life := range now.lives {
		list += life + " "
	}
	isRecent := min(now.at.Sub(before.at), now.at.Sub(before.confirmed)) <= recently
	for node, life := range before.lives {
		if _, found := now.lives[node]; !found && isRecent {
			list += life + " "
		}
	}
	return list
}

// notArrived reports whether a script was refused because its partition has changed nodes, and no check has verified it
// there yet.
func notArrived(err error) bool { return says(err, "ELSEWHERE the partition has not arrived") }

// checkAfter runs a check unless one has begun after moment. So partitions that have moved together share one.
func (c *clustered) checkAfter(ctx context.Context, moment time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, c.s.cfg.Patience)
	defer cancel()
	select {
	case c.reading <- struct{}{}:
		defer func() { <-c.reading }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if c.primaries.at.After(moment) {
		return nil
	}
	return c.check(ctx)
}
