package agentloop

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// While the store is unavailable, the agents of a region divide its standing shares by their number. The leader's count
// is too low in a partitioned region and after an election, so agents also count each other while the store works. Each
// keeps an entry in a roster there, and renews it with each heartbeat (beat). The entry states the divisor that the
// agent promises to use.
//
// A new agent has no part until all entries count it. If a third agent took 1/3 while two others still took 1/2 each,
// they would exceed the share.
//
// Entries age by the reader's successful beats, and not by a clock. So an outage of the store removes nobody.

const (
	// entryFormat has the agent's name, the number by which it divides, and a time that changes with each beat. Agents
	// of different releases share it, so later ones may only append to it.
	entryFormat = "%q %d %d"
	// goneAfter is for how many beats an entry must stay the same until its agent counts as gone.
	goneAfter = 5
	// gatherBeats is how long it takes all agents to enter a roster that was lost.
	gatherBeats = 3
	// beatsPerSecond bounds the beats of a large region, because each reads the whole roster.
	beatsPerSecond = 50
)

// roster is what one agent knows of the roster.
type roster struct {
	// store is nil if the agent keeps no entry, because it has no name.
	store RegionStore
	agent string
	// unchanged has the entries of the last answer, and for how many beats each has been there.
	unchanged map[string]int
	obsolete  []string // the agent's own entries, and those of agents that are gone

	incarnation string
	beats       int // in that incarnation
	nextBeat    time.Duration

	// count is the number of agents, and promised the one in the agent's entry. It divides by the larger one.
	count, promised int
	// isCounted is true if the divisors of all other agents include every live agent, and so this one.
	isCounted bool
}

// follow restarts the count of beats if the store has a new incarnation, which may lack entries.
func (r *roster) follow(incarnation string) {
	if incarnation != r.incarnation {
		r.incarnation = incarnation
		r.beats = 0
		r.nextBeat = 0
	}
}

// beat reports whether a beat is due, and if so schedules the next one.
func (r *roster) beat(now time.Duration) bool {
	if now < r.nextBeat {
		return false
	}
	r.nextBeat = now + max(watchEvery*9/10, time.Duration(r.count)*time.Second/beatsPerSecond)
	return true
}

// renew writes the agent's entry, and reads the others. beats is by how much that ages them.
func (r *roster) renew(ctx context.Context, now quota.Micros, beats int) error {
	promise := max(1, r.count)
	entries, err := r.store.Roster(ctx, r.obsolete, fmt.Sprintf(entryFormat, r.agent, promise, now))
	if err != nil {
		return err
	}
	r.promised = promise
	r.beats += beats
	r.age(entries, beats)
	r.read(entries)
	return nil
}

func (r *roster) age(entries []string, beats int) {
	before := r.unchanged
	r.unchanged = make(map[string]int, len(entries))
	for _, entry := range entries {
		r.unchanged[entry] = 0
		if age, ok := before[entry]; ok {
			r.unchanged[entry] = age + beats
		}
	}
}

// read counts the agents in some entries. After a lost answer, an agent can have two.
func (r *roster) read(entries []string) {
	r.obsolete = nil
	agents := map[string]bool{r.agent: true}
	var promises []int
	for _, entry := range entries {
		agent, promise, ok := parseEntry(entry)
		if !ok || agent == r.agent || r.unchanged[entry] >= goneAfter {
			r.obsolete = append(r.obsolete, entry)
			continue
		}
		agents[agent] = true
		promises = append(promises, promise)
	}
	if r.hasGathered() || len(agents) > r.count {
		r.count = len(agents)
	}
	r.isCounted = len(promises) == 0 || slices.Min(promises) >= len(agents)
}

// parseEntry reads the first two fields of entryFormat. Each beat reads all entries, for which fmt.Sscanf is slow.
func parseEntry(entry string) (agent string, promise int, ok bool) {
	quoted, err := strconv.QuotedPrefix(entry)
	if err != nil {
		return "", 0, false
	}
	agent, err = strconv.Unquote(quoted)
	if err != nil {
		return "", 0, false
	}
	numbers := strings.TrimPrefix(entry[len(quoted):], " ")
	number, _, hasTime := strings.Cut(numbers, " ")
	promise, err = strconv.Atoi(number)
	return agent, promise, err == nil && hasTime
}

// hasGathered reports whether all agents have had the time to enter this incarnation's roster.
func (r *roster) hasGathered() bool { return r.beats >= gatherBeats }
