package agentbench

import (
	"time"
)

// usage is what a system has used.
type usage struct {
	server       time.Duration
	redis        work
	coordinators time.Duration // in jobs only
}

// usage returns what the system has used so far.
func (s *system) usage() (u usage, err error) {
	if u.server, err = CPUTime(s.server.cmd.Process.Pid); err != nil {
		return u, err
	}
	u.redis, err = s.redis.work()
	return u, err
}

func (u usage) since(before usage) usage {
	u.server -= before.server
	u.coordinators -= before.coordinators
	u.redis.cpu -= before.redis.cpu
	u.redis.calls -= before.redis.calls
	u.redis.commands -= before.redis.commands
	return u
}
