package agentbench

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// nodes are the processes of a system's Redis: one, or the primaries of a cluster.
type nodes []*redistest.Server

// startRedis returns the nodes of a new Redis and its URL. After an error, stop ends those that run.
func startRedis(l layout) (n nodes, url string, err error) {
	if l == oneRedis {
		s, err := redistest.Start(redistest.Options{})
		if err != nil {
			return nil, "", err
		}
		return nodes{s}, s.URL(), nil
	}
	primaries := 3
	if l == onSixPrimaries {
		primaries = 6
	}
	c, err := redistest.StartCluster(primaries, false)
	if err != nil {
		return nil, "", err
	}
	for _, s := range c.Nodes {
		// Redis's default. With the second that tests of failovers need, busy nodes would suspect each other.
		if _, err := s.Do("CONFIG", "SET", "cluster-node-timeout", "15000"); err != nil {
			return c.Nodes, "", err
		}
	}
	return c.Nodes, c.URL(), nil
}

func (n nodes) stop() (err error) {
	for _, s := range n {
		err = errors.Join(err, s.Stop())
	}
	return err
}

// memory returns the bytes that all nodes have allocated.
func (n nodes) memory() (bytes int, err error) {
	for _, s := range n {
		info, err := s.Do("INFO", "memory")
		if err != nil {
			return 0, err
		}
		_, rest, _ := strings.Cut(info, "used_memory:")
		var used int
		if _, err := fmt.Sscan(rest, &used); err != nil {
			return 0, fmt.Errorf("read used_memory of Redis: %w", err)
		}
		bytes += used
	}
	return bytes, nil
}

// work is what all nodes of a Redis have done so far.
type work struct {
	cpu             time.Duration
	calls, commands int
}

func (n nodes) work() (w work, err error) {
	for _, s := range n {
		cpu, err := CPUTime(s.PID())
		if err != nil {
			return w, err
		}
		info, err := s.Do("INFO", "commandstats")
		if err != nil {
			return w, err
		}
		w.cpu += cpu
		w.count(info)
	}
	return w, nil
}

// count adds the commands in the text of INFO commandstats, except those of the benchmark itself.
func (w *work) count(info string) {
	for line := range strings.Lines(info) {
		rest, ok := strings.CutPrefix(line, "cmdstat_")
		name, rest, found := strings.Cut(rest, ":calls=")
		count, _, _ := strings.Cut(rest, ",")
		n, err := strconv.Atoi(count)
		if !ok || !found || err != nil || name == "ping" || name == "info" {
			continue
		}
		w.commands += n
		if name == "evalsha" {
			w.calls += n
		}
	}
}
