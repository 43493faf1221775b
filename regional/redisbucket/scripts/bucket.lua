-- Token buckets, for the scripts that touch buckets.

-- What a bucket is on, with the numbers of bucket.Holding.
local LEASE, STANDING, NOTHING, HOLD, DENIED, ALLOWED = 1, 2, 3, 4, 5, 6
local UNREADABLE = 32 -- see unreadable.go

-- floor(a*b/c) and the remainder, for a*b beyond 2^53, 0 <= a, b < 2^53 and
-- 0 < c <= 2^49, like quota's mulDiv: (MAX, 0) when the quotient exceeds MAX.
--
-- Dekker: a*b = p + e and q*c = s + f exactly, each half computed from halves of
-- 26 bits (Veltkamp's split). The quotient of the rounded product is off by a few
-- units at most; the exact remainder corrects it, and c <= 2^49 keeps a dozen
-- remainders below 2^53.
local function widediv(a, b, c)
  local p = a * b
  if p / c >= MAX + 9 then return MAX, 0 end
  local q = floor(p / c)
  if q > MAX then q = MAX end
  local t = 134217729 * a
  local ah = t - (t - a)
  local al = a - ah
  t = 134217729 * b
  local bh = t - (t - b)
  local bl = b - bh
  local e = ((ah * bh - p) + ah * bl + al * bh) + al * bl
  local s = q * c
  t = 134217729 * q
  local qh = t - (t - q)
  local ql = q - qh
  t = 134217729 * c
  local ch = t - (t - c)
  local cl = c - ch
  local f = ((qh * ch - s) + qh * cl + ql * ch) + ql * cl
  local r = (p - s) + (e - f)
  while r < 0 do q, r = q - 1, r + c end
  while r >= c do
    if q >= MAX then return MAX, 0 end
    q, r = q + 1, r - c
  end
  return q, r
end

-- The level after elapsed, and the part of elapsed that has not become tokens yet.
local function refill(level, elapsed, rate, per, burst)
  if level >= burst then return burst, 0 end
  if elapsed <= 0 or rate <= 0 or per <= 0 then return level, 0 end
  local p, gained, rest = rate * elapsed
  if p <= MAX then
    gained = floor(p / per)
    rest = p - gained * per
  else
    gained, rest = widediv(rate, elapsed, per)
  end
  if gained >= burst - level then return burst, 0 end
  return level + gained, floor(rest / rate)
end

-- refill between two times. Until till, prefetched tokens take up a part of the burst: see
-- prefetch.go in package bucket.
local function accrue(level, from, to, rate, per, burst, prefetched, till)
  local unspent = 0
  if from < till then
    level, unspent = refill(level, math.min(to, till) - from, rate, per, math.max(0, burst - prefetched))
    if to <= till then return level, unspent end
    from = till
  end
  return refill(level, to - from + unspent, rate, per, burst)
end

-- When sleeping shares wake: those with a lease of the present session, or of earlier ones. Read it
-- only if needed, which is rare.
local function wakes(mine) return call('HGET', KEYS[1], mine and 'wake' or 'woke') + 0 end

-- A rate in another period, rounded up.
local function inperiod(rate, per, other)
  if per == other or per <= 0 then return rate end
  local q, rest = widediv(rate, other, per)
  if rest > 0 and q < MAX then q = q + 1 end
  return q
end

-- unreadable is look for a record that cannot be read: a bucket that has nothing and gains nothing.
local function unreadable(s) return 0, 0, now, UNREADABLE, 0, s.per, 0, 0, true, {}, nil, 0, nil, 0, 0 end

-- fixed is look for a fixed window: see fixedBalance in package bucket. In the place of the prefetched
-- tokens it returns what was spent.
local function fixed(key, s)
  local had, at, incarnation, fields = read(key)
  if had == false then return unreadable(s) end
  local found, now, level, spent, kept, last, surrendered = incarnation == inc, now, s.base, 0, false, nil, nil
  local epoch, leased, lper, wide
  local returned = 0 -- what was spent before a release, and given back since
  if found then
    level, at, spent = had + 0, at + 0, (fields.spent or 0) + 0
    if fields.lease then
      local ses, back, released
      ses, epoch, leased, lper, wide, back, released = string.match(fields.lease, '^(%d+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d)$')
      if session ~= '0' and ses == session then last, surrendered = epoch + 0, back end
      kept = session == '0' or floor(session / 100000) == floor(ses / 100000) -- quota.SessionID.Life
      if kept and released == '1' and leased + 0 <= s.burst then returned = math.max(0, wide - spent) end
      kept = kept and released == '0'
    end
    if at <= s.since and not kept then level = math.min(level, s.base + returned) end
    if not kept then level = math.min(level, s.burst + returned) end
    now = math.max(now, at)
  else
    fields = {}
  end
  if not live and s.mode > '1' then
    return level, 0, now, s.mode == '2' and DENIED or ALLOWED, s.rate, s.per, s.burst, 0, found, fields, last, 0, surrendered, spent, 0
  elseif kept then
    return level, 0, now, live and LEASE or HOLD, leased + 0, lper + 0, wide + 0, last or 0, found, fields, last, 0, surrendered, spent, 0
  elseif s.burst <= 0 then
    return level, 0, now, NOTHING, 0, s.per, 0, 0, found, fields, last, 0, surrendered, spent, 0
  end
  return level, 0, now, STANDING, s.rate, s.per, s.burst, 0, found, fields, last, 0, surrendered, spent, 0
end

-- look reads and refills the bucket of key, with the standing share s. It returns
--   level, unspent, and the time they refer to;
--   holding, and the rate, per, burst and epoch in force;
--   for a write: found: there is a record of this incarnation; fields: its named fields, which the
--     caller may change and passes to store; last: the epoch of its lease if that is of the region's
--     session; asleep: how long the standing share still sleeps, math.huge with a lease of the
--     region's session;
--   for apply: surrendered, the lease's stored answer;
--   the prefetched tokens, and until when they count.
local function look(key, s)
  if s.lasts > 0 then return fixed(key, s) end
  local now, mode, rate, per, burst = now, s.mode, s.rate, s.per, s.burst
  local level, at, incarnation, fields = read(key)
  if level == false then return unreadable(s) end
  local found = incarnation == inc
  if found then level, at = level + 0, at + 0 else fields = {} end
  local lease, last, surrendered = fields.lease, nil, nil
  local prefetched, till = 0, 0
  if fields.prefetched then
    prefetched, till = string.match(fields.prefetched, '^(%d+) (%d+)$')
    prefetched, till = prefetched + 0, till + 0
  end
  local mine, held, wake, lrate, lburst = false, false, 0, 0, 0
  if lease then
    local ses, epoch, leased, lper, wide, back, released = string.match(lease, '^(%d+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d)$')
    mine = session ~= '0' and ses == session
    if mine then last, surrendered = epoch + 0, back end
    if released == '0' then
      leased, lper, wide, held = leased + 0, lper + 0, wide + 0, mine
      lrate, lburst = inperiod(leased, lper, per), wide
      if mine and (live or mode == '1' and lrate >= rate and lburst >= burst) then
        if now < at then now = at end
        local level, unspent = accrue(level, at, now, leased, lper, wide, prefetched, till)
        return level, unspent, now, live and LEASE or HOLD, leased, lper, wide, last,
          found, fields, last, math.huge, surrendered, prefetched, till
      end
      -- This includes a lease that covers the share, because the share may grow.
      wake, lrate, lburst = wakes(mine), math.min(lrate, rate), math.min(lburst, burst)
    end
  end

  local asleep = math.max(0, wake - high)
  -- A lease of an older session does not matter any more when the shares of that session have woken.
  if lease and not mine and high >= wakes(false) then fields.lease, fields.life = nil, nil end
  if asleep > 0 then rate, burst = lrate, lburst end
  if held then asleep = math.huge end
  local holding = STANDING
  if not live and mode == '2' then holding = DENIED
  elseif not live and mode == '3' then holding = ALLOWED
  elseif burst <= 0 then holding, rate, burst = NOTHING, 0, 0 end
  if not found then
    level = refill(s.base, now - s.from, rate, per, burst)
    return level, 0, now, holding, rate, per, burst, 0, false, fields, nil, 0, nil, prefetched, till
  end
  if now < at then now = at end
  -- The share may have been smaller before since, and may have cut more.
  if at < s.since then
    level = accrue(level, math.max(at, wake, s.start), s.since, s.earlier, s.eper, s.base, prefetched, till)
    at = s.since
  end
  -- The share slept for a part of the time, or still does. Until it wakes, it has the size of the
  -- lease.
  if at < wake then
    local to = math.max(at, math.min(now, wake))
    level = accrue(math.min(level, lburst), at, to, lrate, per, lburst, prefetched, till)
    at = to
  end
  -- Cut the level before the refill.
  if level > burst then level = burst end
  local unspent
  level, unspent = accrue(level, at, now, rate, per, burst, prefetched, till)
  return level, unspent, now, holding, rate, per, burst, 0, found, fields, last, asleep, surrendered, prefetched, till
end

-- Microseconds until a bucket is full, 20 years if it never is.
local function tofull(level, rate, per, burst)
  if level >= burst then return 0 end
  if rate <= 0 or per <= 0 then return 630720000000000 end
  return (burst - level) * per / rate
end

-- How long a record must live, in milliseconds: until the bucket is full, both at the capacity in
-- force and at the standing share, which gains nothing while it sleeps. A second is added for
-- prefetched tokens, and an hour with a lease. The result is at most 20 years. For a fixed window,
-- s.lasts is how long the record is needed; it is 0 for others. With a lease of the region's session,
-- the second result is true, and the lifetime begins when the session is over: see tidy.lua.
local function lifetime(s, level, rate, per, burst, leased, asleep)
  if s.lasts > 0 then return int(math.ceil(math.min(s.lasts + 1000000, 630720000000000) / 1000)), false end
  local us, kept = 0, asleep == math.huge
  if kept then asleep, rate, per, burst = 0, s.rate, s.per, s.burst end
  if asleep <= 0 then us = tofull(level, rate, per, burst) end
  if leased or asleep > 0 then us = math.max(us, asleep + tofull(level, s.rate, s.per, s.burst)) end
  if leased then us = us + 3600000000 end
  us = us + 1000000
  if us > 630720000000000 then us = 630720000000000 end
  return int(math.ceil(us / 1000)), kept
end

-- What is spent of a fixed window after the level has changed. No sum that counts exceeds 2^53.
local function spend(spent, was, level)
  spent = math.min(spent + (math.max(was, 0) - math.max(level, 0)), MAX)
  return math.min(spent + (math.min(was, 0) - math.min(level, 0)), MAX)
end

-- store writes a bucket. fields: see look. ttl and kept: see lifetime. spent is for a fixed window.
local function store(key, level, at, fields, ttl, kept, spent)
  if spent then fields.spent = int(spent) end
  if kept then
    fields.life = ttl
    write(key, level, at, inc, fields, 'KEEPTTL')
  else
    write(key, level, at, inc, fields, 'PX', ttl)
  end
end
