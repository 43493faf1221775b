-- Serves requests on several sets of buckets, one set after the other, and the requests of a set in
-- their order. Each request takes from all buckets of its set or from none. A negative cost gives
-- back.
-- KEYS: state, then the buckets of each set.
-- ARGV: incarnation, config version, number of standing shares, these shares, then for each set:
--   number of buckets, number of runs, 1 if a request wants to prefetch, else 0;
--   for each bucket the number of its standing share; with prefetching, for each bucket how much;
--   for each run the number of requests, and the cost of one request in each bucket.
-- Reply: {0} if stale. Else {1, now, then for each set:
--   for each bucket: holding, level before all requests, unspent time. holding is negative without
--     a record, and 32 if the record cannot be read. What follows depends on the bucket:
--     if prefetched tokens take up a part of the burst (holding + 8): that part, or what was spent of
--       a fixed window;
--     if the standing share sleeps (holding + 16): rate and burst in force;
--     on a lease: rate, per, burst, epoch;
--     for a sliding window: how long until all slots are free, and the same after an admission now.
--   for each run: how many requests are admitted, always the first ones; for each sliding window
--     how long the others wait.
--   with prefetching, for each bucket: how much is prefetched, and for how long}.
if config ~= ARGV[2] then return { 0 } end

-- The level of bucket w after n requests that give back or settle, one after the other. It goes to
-- zero first, so that no sum exceeds 2^53.
local function unusual(level, cost, n, w)
  local was, x, burst = level, math.abs(cost), math.max(0, w[7] - (w.held or 0))
  if w[10] == ALLOWED or cost == 0 then return level end
  if cost > 0 then
    local lowest = math.min(level, w[8].debt + 1)
    if level > 0 then
      local m = math.min(n, floor(level / x))
      level, n = level - m * x, n - m
      if n > 0 and level > 0 then level, n = math.max(level - x, lowest), n - 1 end
    end
    if n > floor((level - lowest) / x) then level = lowest else level = level - n * x end
  elseif w[10] ~= DENIED and (not w[3] or w[13] or level ~= w[1]) then -- there is a record, or there will be
    if w.spent then burst = math.min(level + w.spent, MAX) end
    if level < 0 then
      local m = math.min(n, floor(-level / x))
      level, n = level + m * x, n - m
      if n > 0 and level < 0 then level, n = level + x, n - 1 end
    end
    if level >= burst or n > floor((burst - level) / x) then level = burst else level = level + n * x end
    if level >= burst then w[2], w[12] = w[2] + w[12], 0 end -- a full bucket has no unspent time
  end
  if level ~= was then
    w[13] = true
    if level > was then w[14] = true end
  end
  return level
end

-- How much of bucket w is prefetched at level, after all requests, and how long it may be used: see
-- grantPrefetch in package bucket.
local function prefetch(level, w, want)
  local SPAN = 100000 -- bucket.PrefetchSpan
  local earlier, holding = w.earlier, w[10]
  if want == 0 or not earlier or w[8].lasts > 0 or holding ~= LEASE and holding ~= STANDING then return 0, 0 end
  local t, prefetched = math.max(high, earlier.at), 0
  local ends = t + SPAN
  if holding == LEASE then ends = math.min(ends, deadline) end
  local open = t < earlier.till
  if open then ends, prefetched = math.min(ends, earlier.till), earlier.prefetched end
  if ends - t < SPAN / 10 then return 0, 0 end
  local part, gain = floor(w[7] / 8), refill(0, SPAN, w[5], w[6], w[7])
  if part < floor(gain / 2) then return 0, 0 end
  local g = math.min(want, level - floor(w[7] / 2), part - prefetched, gain - prefetched)
  if g <= 0 or g < floor(want / 4) then return 0, 0 end
  local fields = w[4]
  fields.prefetched = int(prefetched + g) .. ' ' .. int(open and earlier.till or ends)
  return g, ends - t
end

-- Updates the slots of the sliding windows after a run, and adds to the reply how long its denied
-- requests wait.
local function slide(reply, n, writes, level, buckets, admitted, a)
  for i = 1, buckets do
    local f, cost, wait = writes[i].f, math.max(ARGV[a + i] + 0, 0), 0
    if f then
      if admitted > 0 then
        local more = f.burst - level[i] - f.sum
        if more > 0 then occupy(f, f.at, more) elseif more < 0 then giveback(f, -more) end
      end
      if admitted < ARGV[a] + 0 and cost > level[i] and cost <= f.burst then wait = awaits(f, cost - level[i]) end
      n = n + 1
      reply[n] = wait
    end
  end
  return n
end

local shares, a = {}, 4
for i = 1, ARGV[3] + 0 do
  shares[i] = share(a)
  a = a + 13
end

local reply, n = { 1, high, 0, 0, 0, 0 }, 2
local before, key = 1, 1 -- the last key before this set's buckets, and the present key
local words = #ARGV
local level, writes = {}, {}
while a <= words do
  local buckets, runs, prefetches = ARGV[a] + 0, ARGV[a + 1] + 0, ARGV[a + 2] == '1'
  a = a + 3
  local sliding, served = false, false
  for i = 1, buckets do
    key = before + i
    local s = shares[ARGV[a] + 0]
    a = a + 1
    local unspent, at, holding, rate, per, burst, epoch, found, fields, last, asleep, prefetched, till, f, _
    if not s.sliding then
      level[i], unspent, at, holding, rate, per, burst, epoch, found, fields, last, asleep, _, prefetched, till = look(KEYS[key], s)
    else
      f, sliding = frame(KEYS[key], s), true
      level[i], unspent, at, holding, rate, per, burst, epoch, found = f.level, 0, 0, f.holding, 0, f.length, f.burst, f.epoch, f.found
    end
    local code = n + 1
    reply[code], reply[n + 2], reply[n + 3] = found and holding or -holding, level[i], unspent
    n = n + 3
    local held = prefetched and (at < till or s.lasts > 0) and prefetched > 0 and prefetched
    if held then
      reply[code], reply[n + 1] = holding + 8, held
      n = n + 1
    end
    local leased = holding == LEASE or holding == HOLD
    if not leased and holding ~= NOTHING and (burst ~= s.burst or rate ~= s.rate) then
      reply[code], reply[n + 1], reply[n + 2] = reply[code] + 16, rate, burst
      n = n + 2
    end
    if leased then
      reply[n + 1], reply[n + 2], reply[n + 3], reply[n + 4] = rate, per, burst, epoch
      n = n + 4
    end
    writes[i] = { level[i], at - unspent, not found, fields, rate, per, burst, s, last, holding, asleep, unspent }
    if s.lasts > 0 then writes[i].spent = prefetched elseif held then writes[i].held = held end
    if prefetches and prefetched then writes[i].earlier = { at = at, prefetched = prefetched, till = till } end
    if f then
      reply[n + 1], reply[n + 2] = over(f), fresh(f)
      n = n + 2
      writes[i].f = f
    end
  end
  local wants = a - 1
  if prefetches then a = a + buckets end
  for _ = 1, runs do
    local admitted = ARGV[a] + 0
    for i = 1, buckets do
      local cost, w = ARGV[a + i] + 0, writes[i]
      local holding, debt, least = w[10], w[8].debt, cost
      if debt ~= 0 then least = (debt < 0 or cost < 0) and 0 or math.max(cost - debt, 1) end
      if least > 0 and holding ~= ALLOWED then
        -- The quotient is exact, because its factors are below 2^53.
        if level[i] < least or holding == DENIED then admitted = 0
        elseif level[i] - least < cost * (admitted - 1) then admitted = floor((level[i] - least) / cost) + 1 end
      end
    end
    if admitted > 0 then
      served = true
      for i = 1, buckets do
        local cost, w, was = ARGV[a + i] + 0, writes[i], level[i]
        if cost < 0 or w[8].debt < 0 then level[i] = unusual(level[i], cost, admitted, w)
        elseif w[10] ~= ALLOWED then level[i] = level[i] - cost * (admitted - 1) - cost end -- with a debt, the product can exceed 2^53
        if w.spent then w.spent = spend(w.spent, was, level[i]) end
      end
    end
    n = n + 1
    reply[n] = admitted
    if sliding then n = slide(reply, n, writes, level, buckets, admitted, a) end
    a = a + 1 + buckets
  end
  if prefetches then
    for i = 1, buckets do
      local granted, span = 0, 0
      if served then granted, span = prefetch(level[i], writes[i], ARGV[wants + i] + 0) end
      if granted > 0 then level[i], writes[i][13] = level[i] - granted, true end
      reply[n + 1], reply[n + 2] = granted, span
      n = n + 2
    end
  end
  -- All results of this set are computed. From here on, only the server can fail.
  for i = 1, buckets do
    local w = writes[i]
    local changed = (level[i] ~= w[1] or w[13]) and w[10] ~= UNREADABLE
    if changed and w.f then
      keep(w.f)
    elseif changed then
      local ttl, kept = lifetime(w[8], level[i], w[5], w[6], w[7], w[9], w[11])
      local fields = w[4]
      if w[14] and apart then fields.given = int(high) end
      store(KEYS[before + i], level[i], w[2], fields, ttl, kept, w.spent)
    end
  end
  before = before + buckets
end
return reply
