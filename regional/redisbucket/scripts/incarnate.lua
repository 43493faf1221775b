-- Runs on every new connection. It continues the incarnation of this data if the data was written
-- in this server's life and history, and the clock is not behind it. Otherwise it begins a new one.
-- KEYS: state
-- ARGV: what the first line names. new is the id for a new incarnation, and after is how long other
--   regions may still use this region's standing shares. keeps is 1 if the server may have a new
--   replication id without having been a replica, and 2 if it keeps its data whatever happens.
-- Reply: {incarnation, created, the incarnation before, how far its clock was ahead of this one}.
--   created is 1 for a new one, and 2 if it takes the place of data from before layout 1.
--   The last is 0 if the incarnation before has not ended for that reason. If the data belongs to
--   another region, nothing changes, and the reply is {'', 0, that region, 0}.
local new, run, replid, after, region, keeps = unpack(ARGV)
local inc, ran, repl, ended, least, config, since, prev, prevsince, hwm, owner =
  unpack(call('HMGET', KEYS[1], 'inc', 'run', 'repl', 'session', 'min', 'cfg', 'cfgsince', 'prev', 'prevsince', 'hwm', 'region'))
if owner and owner ~= region then return { '', 0, owner, 0 } end
if not layout then call('HSET', KEYS[1], 'layout', LAYOUT) end
local now, ahead, created, before = clock(), 0, 1, inc or ''
if inc and not owner then inc, created = false, 2 end -- data from before layout 1: see layout.go
if inc and (keeps == '2' or ran == run and (repl == replid or keeps == '1')) then
  ahead = hwm - now
  if ahead <= BEHIND then
    if ran ~= run or repl ~= replid then call('HSET', KEYS[1], 'run', run, 'repl', replid) end
    return { inc, 0, '', 0 }
  end
end
if ended and ended ~= '0' then least = math.max(least, ended + 1) end
-- Start from the present time. The high-water mark of a clock that ran ahead would keep the buckets
-- empty until that time.
call('HSET', KEYS[1], 'region', region, 'inc', new, 'session', '0', 'deadline', '0', 'trust', '0',
  'owns', int(now + after), 'wake', int(now + after), 'woke', '0', 'began', '0', 'cfg', config or '0', 'hwm', int(now),
  'run', run, 'repl', replid, 'min', int(least or 0), 'since', int(now), 'first', '0',
  'cfgsince', int(math.min(since or 0, now)), 'prev', prev or '0', 'prevsince', int(math.min(prevsince or 0, now)))
return { new, created, before, ahead }
