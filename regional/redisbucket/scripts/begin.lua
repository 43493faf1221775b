-- begin starts the incarnation new in the state KEYS[1]. after is how long other regions may still use
-- this region's standing shares. A partition then belongs to no incarnation of the region until seal.lua.
local function begin(new, after, region, now)
  local ended, least, config, since, prev, prevsince =
    unpack(call('HMGET', KEYS[1], 'session', 'min', 'cfg', 'cfgsince', 'prev', 'prevsince'))
  if ended and ended ~= '0' then least = math.max(least, ended + 1) end
  -- Start from the present time. The high-water mark of a clock that ran ahead would keep the buckets
  -- empty until that time.
  call('HSET', KEYS[1], 'region', region, 'inc', new, 'session', '0', 'deadline', '0', 'trust', '0',
    'owns', int(now + after), 'wake', int(now + after), 'woke', '0', 'began', '0', 'cfg', config or '0', 'hwm', int(now),
    'min', int(least or 0), 'since', int(now), 'first', '0',
    'cfgsince', int(math.min(since or 0, now)), 'prev', prev or '0', 'prevsince', int(math.min(prevsince or 0, now)))
  if apart then call('HSET', KEYS[1], 'node', (node()), 'of', '') end
end
