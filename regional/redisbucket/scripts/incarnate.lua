-- Runs on every new connection. It continues the incarnation of this data if the data was written
-- in this server's life and history, and the clock is not behind it. Otherwise it begins a new one.
-- KEYS: state
-- ARGV: what the first line names. new, after and region are those of begin.lua. run, replid and
--   keeps are what server.go knows of the server. The data is recent if it was still in use at the time recent. If that
--   is 0, it is recent if it was in use less than after ago. lead is how far this server's clock is at least ahead of
--   the one that the caller last read, or '' if it has read none: see kept_counters.go.
-- Reply: {incarnation, created, the incarnation before, how far its clock was ahead of this one}.
--   created is 1 for a new one, 2 if it takes the place of data from before layout 1, and 4 if the data is recent.
--   The last is 0 unless that is more than BEHIND. If the data belongs to
--   another region, nothing changes, and the reply is {'', 0, that region, 0}.
--
-- The script is prelude, layout, [node], begin, [arrive] and this file.
local new, run, replid, after, region, keeps, recent, lead = unpack(ARGV)
local inc, ran, repl, hwm, owner = unpack(call('HMGET', KEYS[1], 'inc', 'run', 'repl', 'hwm', 'region'))
if owner and owner ~= region then return { '', 0, owner, 0 } end
if not layout then call('HSET', KEYS[1], 'layout', LAYOUT) end
local now, ahead, created, before = clock(), 0, 1, inc or ''
if inc and not owner then inc, created = false, 2 end -- data from before layout 1: see layout.go
if inc and hwm - now > BEHIND then ahead = hwm - now end
lead = tonumber(lead)
local leads = lead and lead > BEHIND -- the skew would count as elapsed time, and refill the buckets
local isTrusted = keeps == '2' or ran == run and (repl == replid or keeps == '1')
if inc and isTrusted and ahead == 0 and (ran == run or not leads) then
  if run ~= '' and ran ~= run then call('HSET', KEYS[1], 'resumed', int(now)) end -- for receipt.lua
  if run ~= '' and (ran ~= run or repl ~= replid) then call('HSET', KEYS[1], 'run', run, 'repl', replid) end
  return { inc, 0, '', 0 }
end
if recent == '0' then recent = now - after end
local isRecent = inc and hwm + 0 >= recent + 0 and ahead <= MAX_SKEW and not leads
-- Data from the future of the clock that the caller last read was written under another one, so its age is unknown.
if isRecent and lead and hwm - (now - lead) > BEHIND then isRecent = false end
if isRecent then created = 4 end
new = begin(new, after, region, now, isRecent)
call('HSET', KEYS[1], 'run', run, 'repl', replid)
return { new, created, before, ahead }
