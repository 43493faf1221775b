-- Defines begin, which starts an incarnation in the region's state hash KEYS[1], when Redis is empty or may have lost
-- data. It keeps the configuration, ends the session, and raises the minimum session id, so that a delayed renewal
-- cannot revive the old leases. It returns the id of the incarnation, which it makes from the random text new.
--
-- All bucket records become void, unless the data isRecent and the field 'keep' permits them to stay: see
-- kept_counters.go. If they stay although the clock is behind them, the field 'rewound' tells algorithms.lua so.
--
-- The field 'ancestors' keeps the ids of the last incarnations of this data, the newest first: see identity.go.
--
-- after is how long other regions may still use this region's lent standing shares. In a Redis Cluster (apart), the
-- hash is that of one partition, which is unusable until seal.lua joins it to the region's new incarnation.
--
-- Times are microseconds. Names from prepended files: prelude.lua (call, int, match, apart, BEHIND) and node.lua (node).
local MAX_SKEW = 60000000 + BEHIND -- how far the clock may be behind data that is recent
local MAX_ANCESTORS = 4

local function begin(new, after, region, now, isRecent)
  local ended, minSession, config, since, prev, prevsince, inc, keep, owns, first, hwm = unpack(call('HMGET', KEYS[1],
    'session', 'min', 'cfg', 'cfgsince', 'prev', 'prevsince', 'inc', 'keep', 'owns', 'first', 'hwm'))
  if ended and ended ~= '0' then minSession = math.max(minSession, ended + 1) end
  if first == '1' then owns = '1' end -- bucket.Always
  local woke = '0'
  if isRecent and keep == '1' and owns + 0 < now then
    new = match(inc, '^[^~]*') .. '~' .. string.sub(new, 1, 8)
    woke = int(now + after)
    if hwm - now > BEHIND then call('HSET', KEYS[1], 'rewound', '1') end
  else
    owns = int(now + after)
  end
  -- Start from the present time. The high-water mark of a clock that ran ahead would keep the buckets
  -- empty until that time.
  call('HSET', KEYS[1], 'region', region, 'inc', new, 'session', '0', 'deadline', '0', 'trust', '0',
    'owns', owns, 'wake', int(now + after), 'woke', woke, 'began', '0', 'cfg', config or '0', 'hwm', int(now),
    'min', int(minSession or 0), 'since', int(now), 'first', '0',
    'cfgsince', int(math.min(since or 0, now)), 'prev', prev or '0', 'prevsince', int(math.min(prevsince or 0, now)))
  if inc then
    local ancestors = { inc }
    for id in string.gmatch(call('HGET', KEYS[1], 'ancestors') or '', '%S+') do
      if #ancestors < MAX_ANCESTORS then ancestors[#ancestors + 1] = id end
    end
    call('HSET', KEYS[1], 'ancestors', table.concat(ancestors, ' '))
  end
  if apart then call('HSET', KEYS[1], 'node', (node()), 'of', '') end
  return new
end
