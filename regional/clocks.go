package regional

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/internal/uplink"
)

// ReadClocks reads the kernel's clocks. It is the default of Config.Clocks.
func ReadClocks() (mono, boot, realtime quota.Micros) { return uplink.ReadClocks() }
