-- Moves a partition of a cluster from one incarnation of the region into the next. Its session is
-- over, because it belonged to the old one.
-- KEYS: state
-- ARGV: incarnation of the partition, and the region's old and new incarnation.
-- Reply: {code}; 1 sealed, 0 the partition is not what the caller has read.
--
-- The script is prelude, layout, node and this file.
local incarnation, old, new = unpack(ARGV)
local inc, of, ended, least, was, wake, first =
  unpack(call('HMGET', KEYS[1], 'inc', 'of', 'session', 'min', 'node', 'wake', 'first'))
if inc ~= incarnation or of ~= old or was ~= node() then return { 0 } end
if ended ~= '0' then least = math.max(least, ended + 1) end
if first == '1' then call('HSET', KEYS[1], 'owns', '1') end -- bucket.Always: this partition has lost nothing
call('HSET', KEYS[1], 'of', new, 'session', '0', 'deadline', '0', 'trust', '0', 'woke', wake, 'min', int(least), 'first', '0')
return { 1 }
