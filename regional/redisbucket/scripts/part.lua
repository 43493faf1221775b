-- Reads a partition of a cluster and advances its high-water mark.
-- KEYS: state
-- ARGV: region
-- Reply: that of state.lua, and the incarnation of the region that the partition is sealed into.
--   Empty if the partition began on another node, in another region, or never, or if the clock is
--   behind it.
--
-- The script is prelude, layout, node and this file.
local s = call('HMGET', KEYS[1], 'hwm', 'inc', 'session', 'min', 'deadline', 'cfg', 'since', 'first', 'cfgsince', 'prev', 'prevsince',
  'owns', 'trust', 'wake', 'woke', 'began', 'of', 'node', 'region', 'cluster')
if not s[2] or s[18] ~= node() or s[19] ~= ARGV[1] then return {} end
local now = clock()
local hwm = tonumber(s[1])
if hwm - now > BEHIND then return {} end
if now > hwm then call('HSET', KEYS[1], 'hwm', int(now)) end
local reply = { math.max(now, hwm), s[2] }
for i = 3, 16 do reply[i] = tonumber(s[i] or 0) end
reply[17] = s[20] or ''
reply[18] = s[17] or ''
return reply
