package uplink

import (
	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/coordinator/quota"
)

// ReadClocks reads two clocks of the machine: one that stops in suspend, and one that goes on. The real-time clock
// is left out, because NTP and hypervisors step it, and each step would end the session of the whole region.
func ReadClocks() (mono, boot, realtime quota.Micros) {
	mono, boot = read(unix.CLOCK_MONOTONIC), read(unix.CLOCK_BOOTTIME)
	return mono, boot, boot
}

func read(id int32) quota.Micros {
	var ts unix.Timespec
	if err := unix.ClockGettime(id, &ts); err != nil {
		// The kernel has had both since 2.6.39; a wrong id is a bug here.
		panic("clock_gettime: " + err.Error())
	}
	return quota.Micros(ts.Nano() / 1000)
}
