-- Lets a partition of a cluster decide by a newer configuration. It refuses an older one, because
-- the region may have confirmed the newer one.
-- KEYS: state
-- Reply: {code}; 1 done, now or before, 0 other incarnation, -1 older version.
--
-- The script is prelude, layout, node, place, here and this file.
local incarnation, version = unpack(ARGV)
local inc, current = unpack(call('HMGET', KEYS[1], 'inc', 'cfg'))
if inc ~= incarnation then return { 0 } end
if version + 0 < current + 0 then return { -1 } end
if version ~= current then call('HSET', KEYS[1], 'cfg', version) end
return { 1 }
