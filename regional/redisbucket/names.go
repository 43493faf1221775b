package redisbucket

import (
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// oneTag is the hash tag that follows the prefix behind a sharding proxy. It puts all keys into one slot, so that a
// script can use them together.
const oneTag = "{quorate}"

// names holds the precomputed names of a region's Redis keys, which the package comment lists. All keys of a script
// must be on one server, so the names differ between a single server, a sharding proxy and a Redis Cluster. In a Redis
// Cluster only head and lines are set.
type names struct {
	head                        string // begins all of them
	state, config, prev, leased string
	bucket                      keyName
	lines                       [usage.Shards]lineKeys
}

// keyName makes names that contain a quota.Key.
type keyName struct {
	head, tail string
	// escaped keeps the braces of a key out of its name. Proxies differ in which of several pairs is the hash tag.
	escaped bool
}

var (
	escapeBraces   = strings.NewReplacer("%", "%25", "{", "%7B", "}", "%7D")
	unescapeBraces = strings.NewReplacer("%25", "%", "%7B", "{", "%7D", "}")
)

func (n keyName) of(k quota.Key) string {
	if n.escaped {
		return n.head + escapeBraces.Replace(string(k)) + n.tail
	}
	return n.head + string(k) + n.tail
}

// append appends what of returns.
func (n keyName) append(name []byte, k quota.Key) []byte {
	if n.escaped {
		k = quota.Key(escapeBraces.Replace(string(k)))
	}
	return append(append(append(name, n.head...), k...), n.tail...)
}

// key extracts the quota.Key from a name that the method of has built.
func (n keyName) key(name string) quota.Key {
	text := strings.TrimSuffix(strings.TrimPrefix(name, n.head), n.tail)
	if n.escaped {
		text = unescapeBraces.Replace(text)
	}
	return quota.Key(text)
}

// plainNames returns the names for a single server.
func plainNames(prefix string) *names {
	return namesUnder(prefix, keyName{head: prefix + "b:{", tail: "}"})
}

// taggedNames returns the names for a sharding proxy.
func taggedNames(prefix string) *names {
	return namesUnder(prefix+oneTag, keyName{head: prefix + oneTag + "b:", escaped: true})
}

func namesUnder(head string, bucket keyName) *names {
	n := &names{head: head, state: head + "state", config: head + "config", prev: head + "config:prev", leased: head + "leased", bucket: bucket}
	for shard := range n.lines {
		n.lines[shard] = newLineKeys(n.state, head+"line:"+strconv.Itoa(shard), bucket.escaped)
	}
	return n
}

// clusterNames returns the names of the lines in a Redis Cluster. Its other names are in clustered.parts.
func clusterNames(prefix string, parts partitioning) *names {
	n := &names{head: prefix}
	for shard := range n.lines {
		head := parts.head(prefix, shard)
		line := head + "line"
		if parts.count() < maxPartitions { // it shares its partition
			line += ":" + strconv.Itoa(shard)
		}
		n.lines[shard] = newLineKeys(head+"state", line, false)
	}
	return n
}

// names returns the names in use. They change at most once, when the server turns out to be a sharding proxy.
func (s *Store) names() *names { return s.named.Load() }

// sharded reports whether the store is behind a sharding proxy.
func (s *Store) sharded() bool { return s.names().head != s.cfg.Prefix }

// head returns the key prefix of partition p, or of the partition that holds line p. Outside a Redis Cluster, all keys
// have the same.
func (s *Store) head(p int) string {
	if s.cluster != nil {
		return s.partitioning.head(s.cfg.Prefix, p)
	}
	return s.names().head
}
