package bucket

import (
	"fmt"
	"strings"
)

// UnknownLayout is the error of a store whose data has a layout that this release does not know. It
// is the number of that layout. The store neither reads nor changes such data. A Redis Cluster with another
// number of partitions than the agent has a layout like "12 partitions".
type UnknownLayout string

func (number UnknownLayout) Error() string {
	if count, ok := strings.CutSuffix(string(number), " partitions"); ok {
		return fmt.Sprintf("the region's Redis has %.20s partitions, "+
			"but this agent is configured for a different number: restart it with "+
			"?partitions=%.20s in its Redis URL, or see docs/redis.md for how to change the number", count, count)
	}
	return fmt.Sprintf("the region's Redis has layout %.20q, which a newer release of quorate wrote and this agent cannot read: upgrade this agent", string(number))
}
