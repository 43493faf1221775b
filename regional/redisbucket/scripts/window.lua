-- Sliding windows, for the scripts that touch buckets: see Log in package bucket.
--
-- The record of such a bucket has the level 0. Its field log says what uses the slots:
--
--   sum newest cost time cost;time cost;...
--
-- This is the sum of all costs, the time and the cost of the newest entry, and the other entries,
-- the oldest first. Scripts read only those that have ended or that a request waits for.

-- The end of the part of the window that t is in.
local function ends(f, t)
  local part = math.ceil(f.length / 64)
  local gone = math.fmod(t, part)
  if gone > 0 then t = t - gone + part end
  return math.min(t, MAX)
end

-- The time at which an admission at t counts.
local function when(f, t) return f.sum < 64000000 and t or ends(f, t) end

-- Uses slots from time t on. At most MAX are in use.
local function occupy(f, t, cost)
  cost = math.min(cost, MAX - f.sum)
  if cost <= 0 then return end
  t = when(f, t)
  if f.newest < t then
    if f.sum > 0 then f.others = f.others .. int(f.newest) .. ' ' .. int(f.cost) .. ';' end
    f.newest, f.cost = t, 0
  end
  f.cost, f.sum = f.cost + cost, f.sum + cost
end

-- Gives back the slots of the youngest admissions.
local function giveback(f, cost)
  while cost > 0 and f.sum > 0 do
    local n = math.min(cost, f.cost)
    cost, f.cost, f.sum = cost - n, f.cost - n, f.sum - n
    if f.cost == 0 then
      local others, t, had = string.match(f.others, '^(.-)(%d+) (%d+);$')
      if t then f.others, f.newest, f.cost = others, t + 0, had + 0
      elseif f.sum > 0 then f.cost = f.sum -- the entries do not add up, and the loop must end
      else f.newest = 0 end
    end
  end
end

-- How long until all slots are free.
local function over(f) return f.sum > 0 and f.newest - (f.at - f.length) or 0 end

-- The same after an admission now.
local function fresh(f) return math.max(f.newest, when(f, f.at)) - (f.at - f.length) end

-- How long until need of the slots in use are free.
local function awaits(f, need)
  for t, cost in string.gmatch(f.others, '(%d+) (%d+);') do
    need = need - cost
    if need <= 0 then return t - (f.at - f.length) end
  end
  return over(f)
end

-- frame reads the bucket of key, with the standing share s. If the record is missing or older than
-- s.since, the slots that others may have used count as in use: see slidingBalance and unknownSlots
-- in package bucket. burst and credit are those of a lease to apply, if there is one.
local function frame(key, s, burst, credit)
  local level, at, incarnation, fields = read(key)
  local found, since = incarnation == inc, s.since
  local lease = found and fields.lease
  local f = { key = key, length = s.per, at = now, found = found, lease = lease, sum = 0, newest = 0, cost = 0, others = '' }
  if level == false or found and not fields.log then
    f.found, f.holding, f.level, f.burst, f.epoch = true, UNREADABLE, 0, 0, 0
    return f
  elseif found then
    local sum, newest, cost, others = string.match(fields.log, '^(%d+) (%d+) (%d+) ()')
    f.at, f.sum, f.newest, f.cost, f.others = math.max(now, at + 0), sum + 0, newest + 0, cost + 0, string.sub(fields.log, others)
  end
  local unknown = not found or at + 0 < since
  if unknown and f.at < since then f.at = since end
  -- Drop the entries that are older than the window.
  local limit, from = f.at - f.length, 1
  if f.newest <= limit then f.sum, f.newest, f.cost, f.others = 0, 0, 0, '' end
  while true do
    local t, cost, rest = string.match(f.others, '^(%d+) (%d+);()', from)
    if not t or t + 0 > limit then break end
    f.sum, from = f.sum - cost, rest
  end
  if from > 1 then f.others = string.sub(f.others, from) end

  local held = 0
  f.holding, f.burst, f.epoch = STANDING, s.burst, 0
  if not live and s.mode == '2' then f.holding = DENIED
  elseif not live and s.mode == '3' then f.holding = ALLOWED
  elseif s.burst <= 0 then f.holding, f.burst = NOTHING, 0 end
  if lease and session ~= '0' then
    local ses, epoch, burst, released = string.match(lease, '^(%d+) (%d+) %d+ %d+ (%d+) %d+ (%d)$')
    if ses == session then
      f.last = epoch + 0
      if released ~= '1' and (live or s.mode == '1') then
        f.holding, f.burst, f.epoch = live and LEASE or HOLD, burst + 0, f.last
        if live then held = f.burst end
        if released == '2' then f.burst = math.min(f.burst, s.burst) end -- leaving
      end
    end
  end
  if unknown and since > limit then
    local most = math.max(s.burst, held)
    occupy(f, since, math.max(0, s.burst - math.max(s.base, held)) + math.max(0, (burst or 0) - most - (credit or 0)))
  end
  f.level = f.burst - f.sum
  return f
end

-- keep writes a bucket. lease is the text of a new lease, nil if it does not change.
local function keep(f, lease)
  lease = lease or f.last and f.lease -- one of an older session can never be in force again
  local log = int(f.sum) .. ' ' .. int(f.newest) .. ' ' .. int(f.cost) .. ' ' .. f.others
  -- The record lives until all slots are free, and an hour longer with a lease.
  local life = f.at - now + over(f) + 1000000
  if lease then life = life + 3600000000 end
  local ttl = int(math.ceil(math.min(life, 630720000000000) / 1000))
  write(f.key, 0, f.at, inc, { lease = lease, log = log }, 'PX', ttl)
end
