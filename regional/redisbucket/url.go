package redisbucket

import (
	"cmp"

	"github.com/quorate/quorate/regional/redisbucket/internal/redisurl"
)

// Schemes are the forms of Config.URL, for help texts and errors.
const Schemes = "redis[s]://[USER:PASSWORD@]HOST[:PORT][/DB], unix://[USER:PASSWORD@]/PATH[?db=DB], " +
	"redis[s]+cluster://[USER:PASSWORD@]HOST[:PORT],... or " +
	"redis[s]+sentinel://[USER:PASSWORD@]SENTINEL[:PORT],.../PRIMARY[/DB]"

// withOptions fills unset fields of c from the URL. The read and write timeouts stay in the options.
func (c Config) withOptions(o redisurl.Options) Config {
	if o.Client != nil {
		c.PoolSize, c.DialTimeout = cmp.Or(c.PoolSize, o.Client.PoolSize), cmp.Or(c.DialTimeout, o.Client.DialTimeout)
	}
	return c
}

const refusedOption = "remove the unsupported option from the Redis URL"

// warnOfOptions logs the options that are not used, and the one that is dangerous.
func (s *Store) warnOfOptions() {
	o := s.address.Options
	refused := o.Refused
	if o.Client != nil && o.Client.PoolSize != 0 && o.Client.PoolSize != s.cfg.PoolSize {
		refused = append(refused, "pool_size: redis_pool_size is also set")
	}
	for _, why := range refused {
		s.log.Warn(refusedOption, "option", why)
	}
	if o.SkipVerify {
		s.log.Warn("the Redis URL has skip_verify: the Redis certificate is not verified, " +
			"so an attacker on the network can read and change all limits")
	}
}
