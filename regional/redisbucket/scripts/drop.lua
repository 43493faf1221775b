-- Ends a session in this region for ever, because its deadline is not trusted.
-- KEYS: state
-- Reply: {1}; {0} when the region has no incarnation.
--
-- The script is prelude, layout, [node], [place], [here] and this file.
local session = ARGV[1] + 0
local current, least, wake = unpack(call('HMGET', KEYS[1], 'session', 'min', 'wake'))
if not current then return { 0 } end
if session == 0 or session < current + 0 then return { 1 } end
call('HSET', KEYS[1], 'session', '0', 'deadline', '0', 'trust', '0', 'woke', wake, 'min', int(math.max(least, session + 1)))
return { 1 }
