package play

import "time"

// This file records how a run breaks the assumptions of the Bound. conductor.allowed computes what
// that may cost.

// recordAway records how long regions were without the coordinators.
func (c *conductor) recordAway(d time.Duration, regions ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range regions {
		c.away[r] = append(c.away[r], d)
	}
}

// chargeTime is how long agents may take to charge a store that is back.
const chargeTime = 2 * time.Second

// storeGone records that the store of a region is away until storeBack.
func (c *conductor) storeGone(region string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.back[region] = time.Now().Add(longest)
}

func (c *conductor) storeBack(region string, after time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.back[region] = time.Now()
	c.outages[region] += after
}

// rewound records that a region goes on with a replica or a snapshot, which may lack the last writes.
func (c *conductor) rewound(region string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rewinds[region]++
}

// killed records that an agent of a region has died and may have owed tokens to its store.
func (c *conductor) killed(region string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.back[region]) < chargeTime {
		c.owing[region]++
	}
}
