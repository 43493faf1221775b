-- Lets the region use a session's leases until deadline, but not after trust. The same session can
-- only gain time. A newer session replaces it, and the region has all its shares again.
-- KEYS: state
-- ARGV: what the first line names. after is how long from now until sleeping shares wake.
-- Reply: {code}; 1 renewed, 0 other incarnation, -1 old session, -2 not renewed for too long, and
--   the session is over.
--
-- The script is prelude, layout, [node], [place], [here] and this file.
local incarnation, session, deadline, trust, after = unpack(ARGV)
local inc, current, ends, least, hwm, trusted, wake, owns, kept =
  unpack(call('HMGET', KEYS[1], 'inc', 'session', 'deadline', 'min', 'hwm', 'trust', 'wake', 'owns', 'keep'))
if inc ~= incarnation then return { 0 } end
local now = clock()
local high = math.max(now, hwm)
if now > hwm + 0 then call('HSET', KEYS[1], 'hwm', int(now)) end
if session == '0' or session + 0 < math.max(current, least) then return { -1 } end
if session ~= current then
  ends, trusted = 0, 0
  call('HSET', KEYS[1], 'session', session, 'woke', int(math.min(wake, high)), 'began', int(high), 'owns', int(math.min(owns, high)))
elseif high >= math.min(trusted, wake) then
  call('HSET', KEYS[1], 'session', '0', 'deadline', '0', 'trust', '0', 'woke', wake, 'min', int(session + 1))
  return { -2 }
end
trust = math.max(trusted, trust)
deadline = math.max(ends, math.min(deadline, trust))
call('HSET', KEYS[1], 'deadline', int(deadline), 'trust', int(trust), 'wake', int(high + after))
if kept ~= '1' then call('HSET', KEYS[1], 'keep', '1') end -- see kept_counters.go
return { 1 }
