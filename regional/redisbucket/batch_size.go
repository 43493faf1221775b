package redisbucket

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	// minBatch still spreads the cost of a call over many requests.
	minBatch = 32
	// restingBatch is the initial batch size, to which it also returns under light load.
	restingBatch = 256
	maxBatch     = maxWaiting / 2
	// batchTime is how much longer than two round trips a flush may take. A request waits for up to two flushes, and
	// Envoy's default timeout is 20 ms.
	batchTime = 5 * time.Millisecond
	// maxRoundTrip caps the round trip that is estimated from flushes. When many agents saturate a server, even small
	// flushes are slow, and without the cap that queueing would be taken for network latency.
	maxRoundTrip = 30 * time.Millisecond
)

// batchSizer is the congestion control of one batch queue. It finds how many requests Redis answers quickly in one
// flush, and load shedding lets only that many wait for the next one. Here a batch is the requests that share a round
// trip to Redis, and a flush is that round trip; neither has to do with usage reports.
//
// Like a delay-based TCP window, the size follows latency. With a round trip of 1 ms, the target is 7 ms. A batch of
// 256 that is more than half full grows to 288 if it meets the target, and shrinks to 192 if not.
type batchSizer struct {
	batch     int           // 0 before the first flush
	roundTrip time.Duration // the average of small flushes
	failed    bool          // the last flush had no answer
	// networkDelay is a round trip that may exceed maxRoundTrip, because a probe has measured it on an idle server.
	networkDelay time.Duration
	// networkBound says that the last probe found such a delay. Then a slow flush is jitter, and no sign of saturation.
	networkBound bool
}

func (p *batchSizer) size() int {
	if p.batch == 0 {
		return restingBatch
	}
	return p.batch
}

// latencyTarget returns how long a flush may take before it counts as slow.
func (p *batchSizer) latencyTarget() time.Duration {
	return 2*max(p.roundTrip, p.networkDelay) + batchTime
}

// needsProbe reports whether a flush was slow, and carried enough requests for the batch size to matter.
func (p *batchSizer) needsProbe(requests int, took time.Duration) bool {
	return requests > minBatch/2 && took > min(p.latencyTarget(), maxRoundTrip)
}

// flushed adjusts the batch size to the outcome of a flush.
func (p *batchSizer) flushed(requests int, took time.Duration, failed bool) {
	p.failed = failed
	if failed {
		return
	}
	p.noteRoundTrip(requests, took)
	size := p.size()
	filled := requests > size/2
	switch {
	case took > p.latencyTarget():
		if filled && !p.networkBound { // or else a smaller batch would not have helped
			p.batch = max(minBatch, size*3/4)
		}
	case filled:
		p.batch = min(maxBatch, size+size/8)
	default:
		p.batch = size + (restingBatch-size)/64
	}
}

// noteRoundTrip updates the moving averages of the round trip. A large flush can only lower them, because its
// duration includes the server's work.
func (p *batchSizer) noteRoundTrip(requests int, took time.Duration) {
	if took < p.networkDelay {
		p.networkDelay -= (p.networkDelay - took) / 8
	}
	gap := min(took, maxRoundTrip) - p.roundTrip
	switch {
	case p.batch == minBatch && took > p.latencyTarget():
		p.roundTrip += gap * 2 / 3 // smaller batches have not helped, so the server is farther away than it was
	case requests <= minBatch || gap < 0:
		p.roundTrip += gap / 8
	}
}

// probed updates the estimated network delay from a load probe (see probeLoad). sizeBefore is the batch size when the
// probe began, which is restored if the network turns out to be the cause of the slowness.
func (p *batchSizer) probed(load serverLoad, sizeBefore int) {
	p.networkBound = load.isIdle() && load.latency > maxRoundTrip
	switch {
	case p.networkBound:
		p.networkDelay = load.latency
		p.batch = max(p.size(), sizeBefore) // smaller batches could not help
	case load.utilization > saturatedUtilization:
		// The latency now includes queueing, which would hide that the network has recovered.
		p.networkDelay = min(p.networkDelay*3/4, load.latency)
	default:
		p.networkDelay = min(p.networkDelay, load.latency)
	}
}

// flush sends one batch, and feeds its latency into the congestion control.
func (l *batchQueue) flush(s *Store, groups []*group) {
	sentAt := time.Since(s.start)
	l.sentAt.Store(int64(sentAt))
	l.flusher.route(s, groups)
	requests, failed := l.flusher.roundTrip(s, groups, true)
	took := time.Since(s.start) - sentAt
	if unserved := l.flusher.reroute(); len(unserved) > 0 {
		l.sentAt.Store(int64(time.Since(s.start))) // Redis has just answered
		_, failed = l.flusher.roundTrip(s, unserved, false)
	}
	l.sentAt.Store(0)
	if requests == 0 {
		return
	}
	l.noteDuration(took)
	l.mu.Lock()
	defer l.mu.Unlock()
	if !failed && l.sizer.needsProbe(requests, took) {
		l.probeLoad(s, groups[0].partition)
	}
	l.sizer.flushed(requests, took, failed)
}

// A flush (the round trip of one batch of requests to Redis) of 80 ms can mean that the server is saturated, perhaps by
// other agents, or that the network is slow. The first calls for smaller batches, and the second for larger ones.
// Latency alone cannot tell them apart, so after a slow flush the agent probes the server: it reads INFO commandstats
// twice, and sees how much of the time in between went into scripts.
//
// These statistics count wall-clock time. Unlike INFO cpu, they also show a server as busy that is throttled, or that
// shares its core.

const (
	// loadWindow is the pause between the two readings. It spans two periods of a Linux CPU limit.
	loadWindow = 200 * time.Millisecond
	// loadProbeEvery is the least time from the end of one probe of a server to the start of the next.
	loadProbeEvery = 500 * time.Millisecond
	// loadValidFor is how long a result is used to name the bottleneck.
	loadValidFor = 5 * time.Second

	// A server is idle below the first utilization, and saturated above the second. It never reaches 1, because network
	// I/O is not counted.
	idleUtilization      = 0.35
	saturatedUtilization = 0.6
)

// serverLoad is the result of a probe.
type serverLoad struct {
	utilization float64       // the fraction of the time that the server ran scripts, for all its clients
	latency     time.Duration // of the faster reading
}

func (l serverLoad) isIdle() bool { return l.utilization < idleUtilization }

// loadProbe is the state of the probes of one batch queue, whose lock guards it.
type loadProbe struct {
	running bool
	ended   time.Time
	idle    bool // the last probe succeeded, and found the server idle
}

// probeLoad starts a probe of a partition's server in the background, if one is due. The caller is a flush, and holds
// the lock. Close waits for the probe.
func (l *batchQueue) probeLoad(s *Store, partition int) {
	if l.probe.running || time.Since(l.probe.ended) < loadProbeEvery {
		return
	}
	l.probe.running = true
	sizeBefore := l.sizer.size()
	s.flushes.Go(func() {
		load, err := s.measureLoad(context.Background(), partition) // the client has timeouts
		l.mu.Lock()
		defer l.mu.Unlock()
		l.probe = loadProbe{ended: time.Now()}
		if err != nil {
			l.sizer.networkBound = false // without evidence, a slow server counts as saturated
			return
		}
		l.probe.idle = load.isIdle()
		l.sizer.probed(load, sizeBefore)
	})
}

func (s *Store) measureLoad(ctx context.Context, partition int) (serverLoad, error) {
	c, err := s.clientForLoad(ctx, partition)
	if err != nil {
		return serverLoad{}, err
	}
	first, err := readScriptTime(ctx, c)
	if err != nil {
		return serverLoad{}, err
	}
	time.Sleep(loadWindow)
	second, err := readScriptTime(ctx, c)
	if err != nil {
		return serverLoad{}, err
	}
	if second.total < first.total {
		return serverLoad{}, errors.New("the server's statistics were reset")
	}
	return serverLoad{
		utilization: float64(second.total-first.total) / float64(second.at.Sub(first.at)),
		latency:     min(first.latency, second.latency, s.cfg.Patience/2), // a flush may take twice as long
	}, nil
}

// clientForLoad returns a client whose INFO describes the server of a partition.
func (s *Store) clientForLoad(ctx context.Context, partition int) (*redis.Client, error) {
	switch {
	case s.cluster != nil:
		return s.cluster.client.MasterForKey(ctx, s.cluster.parts[partition].stateKey)
	case s.sharded():
		return nil, errors.New("behind a sharding proxy, INFO may describe any shard")
	}
	return s.client.Load(), nil
}

// scriptTime is one reading of how long a server has run scripts since it started.
type scriptTime struct {
	total   time.Duration
	at      time.Time
	latency time.Duration
}

func readScriptTime(ctx context.Context, c *redis.Client) (scriptTime, error) {
	began := time.Now()
	text, err := c.Info(ctx, "commandstats").Result()
	if err != nil {
		return scriptTime{}, fmt.Errorf("read command statistics: %w", err)
	}
	total, err := parseScriptTime(text)
	return scriptTime{total: total, at: time.Now(), latency: time.Since(began)}, err
}

// parseScriptTime reads the line "cmdstat_evalsha:calls=4,usec=360,usec_per_call=90.00".
func parseScriptTime(info string) (time.Duration, error) {
	_, rest, _ := strings.Cut(parseInfo(info)["cmdstat_evalsha"], ",usec=")
	number, _, _ := strings.Cut(rest, ",")
	micros, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("parse command statistics: %w", err)
	}
	return time.Duration(micros) * time.Microsecond, nil
}
