-- The sliding window algorithm of rate limits, for algorithms.lua. It mirrors Log in package bucket. An admitted cost
-- occupies that many slots of the limit for one window length, share.per. With 10 a minute, a cost of 4 at 12:00:20
-- leaves 6 until 12:01:20.
--
-- The stored level of such a bucket is always 0. The record's field log lists the admissions:
--
--   sum newest cost time cost;time cost;...
--
-- This is the sum of all costs, the time and the cost of the newest entry, and the other entries,
-- the oldest first. Scripts read only those that have ended or that a request waits for. So a bucket
-- has one more field, log, with sum, newest and cost, and with others as a text.
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: prelude.lua (int, MAX), region.lua
-- (now, live, inc, HEAD), refill.lua (lifetime, LEASE_LIFE), record.lua (write, RELEASED, LEAVING) and bucket.lua
-- (useShare, useLease, LEASE).
local function slidingWindow()
  -- Rounds t up to a multiple of 1/64 of the window.
  local function ends(b, t)
    local part = ceil(b.share.per / 64)
    local gone = math.fmod(t, part)
    if gone > 0 then t = t - gone + part end
    return min(t, MAX)
  end

  -- The time under which an admission at t is logged. It is exact while fewer than 64 tokens are in use. Beyond that it
  -- is rounded up, so that entries merge and the log stays short.
  local function when(b, t) return b.log.sum < 64000000 and t or ends(b, t) end

  -- Uses slots from time t on. At most MAX are in use.
  local function occupy(b, t, cost)
    local log = b.log
    cost = min(cost, MAX - log.sum)
    if cost <= 0 then return end
    t = when(b, t)
    if log.newest < t then
      if log.sum > 0 then log.others = log.others .. int(log.newest) .. ' ' .. int(log.cost) .. ';' end
      log.newest, log.cost = t, 0
    end
    log.cost, log.sum = log.cost + cost, log.sum + cost
  end

  -- Refunds a cost, by freeing the slots of the newest admissions.
  local function giveback(log, cost)
    while cost > 0 and log.sum > 0 do
      local n = min(cost, log.cost)
      cost, log.cost, log.sum = cost - n, log.cost - n, log.sum - n
      if log.cost == 0 then
        local others, t, had = match(log.others, '^(.-)(%d+) (%d+);$')
        if t then log.others, log.newest, log.cost = others, t + 0, had + 0
        elseif log.sum > 0 then log.cost = log.sum -- the entries do not add up, and the loop must end
        else log.newest = 0 end
      end
    end
  end

  -- Updates the log after a charge or a refund has changed b.level, the number of free slots.
  local function followLevel(b)
    local more = b.capacity.burst - b.level - b.log.sum
    if more > 0 then occupy(b, b.at, more) elseif more < 0 then giveback(b.log, -more) end
  end

  -- How long until all slots are free.
  local function over(b) return b.log.sum > 0 and b.log.newest - (b.at - b.share.per) or 0 end

  -- How long until all slots would be free, if a request were admitted now.
  local function fresh(b) return max(b.log.newest, when(b, b.at)) - (b.at - b.share.per) end

  -- How long until need of the slots in use are free.
  local function awaits(b, need)
    for t, cost in gmatch(b.log.others, '(%d+) (%d+);') do
      need = need - cost
      if need <= 0 then return t - (b.at - b.share.per) end
    end
    return over(b)
  end

  -- Reads the field log, without the entries up to the time limit. Without a text, the log is empty.
  local function readLog(text, limit)
    local sum, newest, cost, from = match(text or '', '^(%d+) (%d+) (%d+) ()')
    newest = newest and newest + 0
    if not newest or newest <= limit then return { sum = 0, newest = 0, cost = 0, others = '' } end
    while true do
      local t, ended, rest = match(text, '^(%d+) (%d+);()', from)
      if not t or t + 0 > limit then break end
      sum, from = sum - ended, rest
    end
    return { sum = sum + 0, newest = newest, cost = cost + 0, others = string.sub(text, from) }
  end

  -- Loads the log, and sets the capacity from the lease or the standing share. If the record is missing or older than
  -- share.since, other regions may have used some of these slots in the current window, so those count as occupied: see
  -- slidingBalance and unknownSlots in package bucket.
  local function open(b, record, _, assignment)
    local share, lease = b.share, b.lease
    local unknown = not record or record.at < share.since
    if unknown then b.at = max(b.at, share.since) end
    b.log = readLog(b.fields.log, b.at - share.per)

    if lease and lease.state ~= RELEASED and (live or share.mode == 'hold') then
      useLease(b, { rate = 0, per = share.per, burst = lease.state == LEAVING and min(lease.burst, share.burst) or lease.burst })
    else
      useShare(b, { rate = 0, per = share.per, burst = share.burst })
    end
    if unknown and share.since > b.at - share.per then
      local leased = b.holding == LEASE and lease.burst or 0
      local slots = max(0, share.configured - max(share.base, leased))
      if assignment then
        slots = slots + max(0, assignment.burst - max(share.configured, leased) - assignment.credit)
      end
      occupy(b, share.since, slots)
    end
    b.level = b.capacity.burst - b.log.sum
  end

  -- The record lives until all slots are free. A lease of an older session is dropped: it can never be
  -- in force again.
  local function save(b)
    local log, needed = b.log, b.at - now + over(b)
    local fields = { log = int(log.sum) .. ' ' .. int(log.newest) .. ' ' .. int(log.cost) .. ' ' .. log.others }
    if b.lease then fields.lease, needed = b.fields.lease, needed + LEASE_LIFE end
    write(b.key, format(HEAD, 0, b.at, inc), fields, 'PX', lifetime(needed))
  end

  return {
    open = open, save = save, when = when,
    ends = ends, occupy = occupy, giveback = giveback, followLevel = followLevel, over = over, fresh = fresh, awaits = awaits,
  }
end
