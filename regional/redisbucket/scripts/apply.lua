-- Applies one assignment once. A repeat gets the stored answer.
-- KEYS: state, bucket, leased keys
-- ARGV: what the first lines name. rate, per and burst are those of the lease, version is that of the
--   standing share's configuration, and name is the key without prefix.
-- Reply: {code, surrendered}, or of a sliding window {code, slots in use, how long until the first of
--   them is free}. Codes: 1 applied, 2 applied in the place of a record that could not be read,
--   0 other incarnation, -1 other session, -2 deadline passed, -3 older epoch, -4 applied, but more
--   is prefetched than the lease allows, -5 other configuration.
local _, sender, epoch, rate, per, burst, credit, release, version, name = unpack(ARGV)
local s = share(11)
local key, level, at, holding, fields, last, surrendered, f, free = KEYS[2]
local prefetched, till = 0, 0
if s.sliding then
  f = frame(key, s, burst + 0, credit + 0)
  holding = f.holding
  if holding == UNREADABLE then occupy(f, f.at, MAX) end -- any number of slots may be in use
  local part = math.fmod(f.sum, 1000000) -- slots in use count in whole tokens
  free = awaits(f, 1)
  last, surrendered = f.last, part > 0 and math.min(f.sum, MAX - 1000000) + 1000000 - part or f.sum
else
  level, _, at, holding, _, _, _, _, _, fields, last, _, surrendered, prefetched, till = look(key, s)
end
-- Whether agents have prefetched more than the lease allows.
local function unsettled() return high < till and prefetched > burst + 0 end

local applied, reply = holding == UNREADABLE and 2 or 1
if session == '0' or session ~= sender then reply = { -1, 0 }
elseif last and last == epoch + 0 and last > 0 then reply = { unsettled() and -4 or 1, surrendered + 0, free }
elseif not live then reply = { -2, 0 }
elseif epoch == '0' or last and epoch + 0 < last then reply = { -3, 0 } end
if high > hwm then call('HSET', KEYS[1], 'hwm', int(high)) end
if reply then return reply end
if f then
  if config ~= version then return { -5, 0 } end
  if release == '1' and surrendered > burst + 0 then release = '2' end -- leaving
  keep(f, session .. ' ' .. epoch .. ' ' .. rate .. ' ' .. per .. ' ' .. burst .. ' 0 ' .. release)
  return { applied, surrendered, free }
end

local room, lease = burst + 0, '0 0 0'
credit = credit + 0
if high < till then room = math.max(0, room - prefetched) end
-- No sum exceeds 2^53.
if level >= 0 and credit > room - level then
  surrendered = math.min(credit - (room - level), MAX)
  level = room
else
  level = level + credit
  surrendered = math.max(0, level - room)
  level = math.min(level, room)
end
if release == '0' then lease = rate .. ' ' .. per .. ' ' .. burst
elseif s.lasts > 0 then lease = int(s.burst) .. ' 0 ' .. int(prefetched) end -- the share, and what was spent
local ttl = lifetime(s, level, s.rate, s.per, s.burst, true, 0)
fields.lease = session .. ' ' .. epoch .. ' ' .. lease .. ' ' .. int(surrendered) .. ' ' .. release
-- Both writes drop the unspent time: at a higher rate it would give too many tokens.
if release == '1' or s.lasts > 0 then
  fields.life = nil
  write(key, level, at, inc, fields, 'PX', ttl)
  call('ZREM', KEYS[3], name)
else
  -- A missing record counts as a share that is awake. So this one gets its lifetime only when the
  -- session is over: see tidy.lua.
  fields.life = ttl
  write(key, level, at, inc, fields)
  call('ZADD', KEYS[3], session, name)
end
return { unsettled() and -4 or applied, surrendered }
