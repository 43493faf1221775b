-- Stores a newer configuration and keeps the one before it.
-- KEYS: state, config, previous config
-- Reply: {code}; 1 adopted (now or before), 0 other incarnation, -1 older version.
--
-- The script is prelude, layout, [node], [place], [here] and this file.
local incarnation, version, blob = unpack(ARGV)
local inc, current, since, hwm = unpack(call('HMGET', KEYS[1], 'inc', 'cfg', 'cfgsince', 'hwm'))
if inc ~= incarnation then return { 0 } end
local now = clock()
local high = math.max(now, hwm)
if version + 0 <= current + 0 then
  if now > hwm + 0 then call('HSET', KEYS[1], 'hwm', int(now)) end
  if version == current then call('SET', KEYS[2], blob, 'NX') end -- the server may have evicted it
  return { version == current and 1 or -1 }
end
local old = call('GET', KEYS[2])
if old then call('SET', KEYS[3], old) end
call('SET', KEYS[2], blob)
call('HSET', KEYS[1], 'cfg', version, 'cfgsince', int(high), 'prev', current, 'prevsince', since, 'hwm', int(high))
return { 1 }
