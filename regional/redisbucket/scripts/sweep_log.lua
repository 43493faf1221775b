-- Loads the region's sweep log, for sweep_claim.lua and sweep_finish.lua. A sweep is the periodic round that reports
-- the usage of all lines, and the log lets one agent run it for all. It mirrors allowance.SweepLog.
--
-- The log is "begun beganAt finished booked": the number and start time of the latest sweep, the number of the last
-- finished one, and the bit set of the lines which that one has booked. A missing or corrupt log counts as empty, which
-- costs one extra sweep.
-- KEYS: the region's state, the log.
--
-- beganAt is in microseconds. The log expires a minute after its last write. Names from prepended files: prelude.lua
-- (call, int).
local stored = redis.pcall('GET', KEYS[2])
local begun, beganAt, finished, booked = match(type(stored) == 'string' and stored or '', '^(%d+) (%d+) (%d+) (%d+)$')
begun = tonumber(begun or 0)
beganAt = tonumber(beganAt or 0)
finished = tonumber(finished or 0)
booked = booked or '0' -- text, because it has 64 bits

local function save()
  call('SET', KEYS[2], int(begun) .. ' ' .. int(beganAt) .. ' ' .. int(finished) .. ' ' .. booked, 'PX', '60000')
end
