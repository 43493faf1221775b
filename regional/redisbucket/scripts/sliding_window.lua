-- Sliding windows: see Log in package bucket. The length of the window is share.per.
--
-- The record of such a bucket has the level 0. Its field log says what uses the slots:
--
--   sum newest cost time cost;time cost;...
--
-- This is the sum of all costs, the time and the cost of the newest entry, and the other entries,
-- the oldest first. Scripts read only those that have ended or that a request waits for. So a bucket
-- has one more field, log, with sum, newest and cost, and with others as a text.
local function slidingWindow()
  -- The end of the part of the window that t is in.
  local function ends(b, t)
    local part = ceil(b.share.per / 64)
    local gone = math.fmod(t, part)
    if gone > 0 then t = t - gone + part end
    return min(t, MAX)
  end

  -- The time at which an admission at t counts.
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

  -- Gives back the slots of the youngest admissions.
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

  -- Uses or frees slots, so that as many are free as the level says.
  local function followLevel(b)
    local more = b.capacity.burst - b.level - b.log.sum
    if more > 0 then occupy(b, b.at, more) elseif more < 0 then giveback(b.log, -more) end
  end

  -- How long until all slots are free.
  local function over(b) return b.log.sum > 0 and b.log.newest - (b.at - b.share.per) or 0 end

  -- The same after an admission now.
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

  -- If the record is missing or older than share.since, the slots that others may have used count as in
  -- use: see slidingBalance and unknownSlots in package bucket.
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
      local slots = max(0, share.burst - max(share.base, leased))
      if assignment then slots = slots + max(0, assignment.burst - max(share.burst, leased) - assignment.credit) end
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
    open = open, save = save,
    ends = ends, occupy = occupy, giveback = giveback, followLevel = followLevel, over = over, fresh = fresh, awaits = awaits,
  }
end
