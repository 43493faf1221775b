package invoicecheck

// Without their store, the agents of a region admit a local-first budget from memory. Two things are checked of that:
//
//   - No agent admits more than it knows to be left.
//   - The store does not admit the same remainder again when it recovers. Each agent's admissions count in the region's
//     tally up to its equal part of what was left. More than that comes from outdated knowledge, and is left out.

// Admitter is the agent that has admitted a cost under a local-first budget.
type Admitter struct {
	// Name is unique for each process. Agents is how many its region has.
	Name   string
	Agents int
	// FromMemory is set unless the store has decided.
	FromMemory bool
	// KnowsUsage is set if the agent had a complete hint of the key, and CountsAll if it knew of all the region's agents.
	KnowsUsage, CountsAll bool
	// RegionOwes is set if some agent had unflushed usage of the key, at the request or at its answer.
	RegionOwes bool
	// Before is the result of Customer.Before at the time of the request.
	Before Before
	// Now is the time, and RecoveryTakes how long agents must keep to their parts when the store has recovered.
	Now, RecoveryTakes int64
}

// Before is what had happened when a request was sent.
type Before struct {
	counted int64
	// outage is the one in which the agent has admitted from memory, or nil.
	outage *outage
}

// fallbacks is what a Customer's regions have admitted from memory in this span.
type fallbacks struct {
	// outages has the open one of each region.
	outages map[string]*outage
	// known is how much of its region's tally each agent must know of.
	known map[agentKey]int64
}

type agentKey struct{ agent, key string }

// outage lasts from a region's first admission from memory until its agents have flushed all of them.
type outage struct {
	key        string
	limitScope limitScope
	// bound is the limit plus top-ups at its start, and part each agent's part of what was left then.
	bound, part int64
	// spent is what each agent has admitted in it, and counted how much of that from memory is in the tally.
	spent   map[string]int64
	counted int64
	// recoveredAt is when the store has first taken usage again, or 0.
	recoveredAt int64
	// isVoid is set once the store may rightly admit what the agents have in memory.
	isVoid bool
}

// Before returns what an agent can know when it gets a request.
func (cust *Customer) Before(key, region, agent string) Before {
	b := Before{counted: cust.counted[cust.scopeOf(key, region)]}
	if o := cust.outages[region]; o != nil && o.spent[agent] > 0 {
		b.outage = o
	}
	return b
}

func (cust *Customer) admitFromMemory(t limitScope, a Admission) {
	known := cust.learn(a, cust.known[agentKey{a.By.Name, a.Key}])
	if a.By.KnowsUsage {
		anyTerms := a
		anyTerms.Checked = 0 // the agent may have missed what its store has learned
		cust.checkBound(anyTerms, known)
	}

	o := cust.outageFor(t, a)
	inPart := min(a.Cost, max(0, o.part-o.spent[a.By.Name]))
	o.spent[a.By.Name] += a.Cost
	if len(o.spent) > a.By.Agents || o.key != a.Key { // an agent has restarted, or the budget is renamed
		cust.void(o)
	}
	if !o.isVoid {
		o.counted += inPart
		cust.counted[t] += inPart
	}
}

// learn records that an agent knows of some usage, and of its admission. It returns the sum.
func (cust *Customer) learn(a Admission, usage int64) int64 {
	if cust.known == nil {
		cust.known = map[agentKey]int64{}
	}
	cust.known[agentKey{a.By.Name, a.Key}] = usage + a.Cost
	return usage + a.Cost
}

// outageFor returns the open outage of an admission's region, and begins one if there is none.
func (cust *Customer) outageFor(t limitScope, a Admission) *outage {
	if cust.outages == nil {
		cust.outages = map[string]*outage{}
	}
	if cust.outages[a.Region] == nil {
		left := max(0, cust.mostSpent(a)-cust.counted[t])
		cust.outages[a.Region] = &outage{
			key: a.Key, limitScope: t, bound: cust.boundFor(a), part: left / int64(a.By.Agents), spent: map[string]int64{},
		}
	}
	return cust.outages[a.Region]
}

// noteStoreAdmission is called before a cost that the store has admitted is added to its tally.
func (cust *Customer) noteStoreAdmission(t limitScope, a Admission) {
	by := a.By
	o := cust.outages[a.Region]
	if !by.RegionOwes {
		delete(cust.outages, a.Region)
		cust.learn(a, min(by.Before.counted, cust.counted[t]))
		return
	}
	cust.learn(a, 0)
	if o == nil {
		return
	}
	cust.Recovered(a.Region, by.Now)
	o.spent[by.Name] += a.Cost
	mustKeepToPart := by.Before.outage == o && by.CountsAll && by.Now-o.recoveredAt < by.RecoveryTakes
	if !mustKeepToPart || o.key != a.Key || cust.boundFor(a) < o.bound {
		cust.void(o)
	}
}

// Recovered records that a region's store has taken some of the customer's usage.
func (cust *Customer) Recovered(region string, now int64) {
	if o := cust.outages[region]; o != nil && o.recoveredAt == 0 {
		o.recoveredAt = now
	}
}

// Bypass records that usage has left an agent's memory without reaching the store, which can admit it again.
func (cust *Customer) Bypass(region string) {
	if o := cust.outages[region]; o != nil {
		cust.void(o)
	}
}

func (cust *Customer) void(o *outage) {
	cust.counted[o.limitScope] = max(0, cust.counted[o.limitScope]-o.counted)
	o.counted = 0
	o.isVoid = true
}
