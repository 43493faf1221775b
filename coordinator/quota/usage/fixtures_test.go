package usage

import "github.com/quorate/quorate/coordinator/quota"

const (
	hour = 3600 * quota.Second
	day  = 24 * hour
)
