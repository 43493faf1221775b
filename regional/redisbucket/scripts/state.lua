-- Reads the region's state and advances its high-water mark. The reply is empty if there is no
-- state of this region, or if the clock is behind it. Then a new incarnation must begin.
-- KEYS: state
-- ARGV: region
-- Reply: {now, incarnation, session, min session, deadline, config, since, first,
--   config since, previous config, its since, from when it owns the standing shares, trust,
--   wake, woke, when the session began, the cluster that has claimed it or ''}.
--
-- The script is prelude, layout and this file.
local s = call('HMGET', KEYS[1], 'hwm', 'inc', 'session', 'min', 'deadline', 'cfg', 'since', 'first', 'cfgsince', 'prev', 'prevsince',
  'owns', 'trust', 'wake', 'woke', 'began', 'region', 'cluster')
if not s[2] or s[17] ~= ARGV[1] then return {} end
local now = clock()
local hwm = tonumber(s[1])
if hwm - now > BEHIND then return {} end
if now > hwm then call('HSET', KEYS[1], 'hwm', int(now)) end
local reply = { math.max(now, hwm), s[2] }
for i = 3, 16 do reply[i] = tonumber(s[i] or 0) end
reply[17] = s[18] or ''
return reply
