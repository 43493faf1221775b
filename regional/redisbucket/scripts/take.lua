-- Serves requests on several sets of buckets, one set after the other, and the requests of a set in
-- their order. Each request takes from all buckets of its set or from none.
--
-- This file is the short path, for a usual set: token buckets on their standing share or on a live
-- lease, and equal requests that just take tokens. It hands every other set, untouched, to
-- take_general.lua, which can serve all and decides the same. Redis runs a script from its first line
-- at each call, so the short path comes before the files that it does not need, and makes no table for
-- a bucket.
--
-- KEYS: state, then the buckets of each set.
-- ARGV: incarnation, config version, the number of shares, these shares (share.lua), then the sets:
--
--   on 1 2; 3 cost 10 500; 1 cost -10 0; prefetch 80 0
--
--   This set has two buckets, with the shares 1 and 2. A run of three requests takes 10 and 500 each.
--   Then one request gives 10 back. At last up to 80 are prefetched; that part is optional.
-- Reply: {0} if stale. Else {1, now, then for each set:
--   for each bucket its balance before all requests, in one of the forms below;
--   for each run how many requests are admitted, always the first ones, and for each sliding window
--     how long the others wait;
--   with prefetching, for each bucket how much is prefetched, and for how long}.
if config ~= ARGV[2] then return { 0 } end

-- A balance begins with its form.
local ON_SHARE = 1 -- then level, unspent
local ON_LEASE = 2 -- then level, unspent, rate, per, burst, epoch
local GENERAL = 3 -- then what describe in take_general.lua says

local reply, replied = { 1, high, 0, 0, 0, 0 }, 2 -- with room for one bucket; replied is its length
local nextSet, lastKey = 4 + ARGV[3], 1 -- in ARGV and KEYS: all before is served

-- A share, if it is of a token bucket without debts, and its mode leaves the decision to the bucket.
local function readUsualShare(text)
  local mode, rate, per, burst, base, since, began = match(text, '^bucket admit 0 (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+)')
  return mode and (live or mode == 'standing' or mode == 'hold') and
    { rate = rate + 0, per = per + 0, burst = burst + 0, base = base + 0, since = since + 0, began = began + 0 }
end

local usualShares = {} -- by number

-- A set, if it has one run, gives nothing back, prefetches nothing, and has usual shares: a list of
-- asks, and the number of requests. An ask has room for what serveUsual reads of its bucket.
local function readUsualSet(text)
  local numbers, requests, costs = match(text, '^on ([^;]+); (%d+) cost ([%d ]+)$')
  if not numbers then return false end
  local set, cost = { requests = requests + 0 }, nil
  for number in gmatch(numbers, '%d+') do
    local share = usualShares[number] or readUsualShare(ARGV[3 + number])
    if not share then return false end
    usualShares[number] = share
    cost, costs = match(costs, '(%d+)(.*)')
    set[#set + 1] = { share = share, cost = cost + 0, level = 0, at = 0, lease = '', prefetched = '' }
  end
  return set
end

-- Serves a set if all its records (record.lua) are usual, too. Otherwise it writes nothing, and returns false.
local function serveUsual(set)
  local admitted, r = set.requests, replied
  for i = 1, #set do
    local ask = set[i]
    local share, level, at, lease, prefetched = ask.share, ask.share.base, ask.share.began, '', ''
    local text, unspent = redis.pcall('GET', KEYS[lastKey + i]), 0
    local of, epoch, rate, per, burst -- of the lease
    if text then
      if text.err then return false end
      local incarnation, fields
      level, at, incarnation, fields = match(text, '^(%-?%d+) (%d+) ([^|]*)(.*)')
      if incarnation ~= inc or #level > 17 then return false end
      level, at = level + 0, at + 0
      if at > now then return false end
      if fields ~= '' then
        lease, of, epoch, rate, per, burst, prefetched = match(fields, '^(|lease=(%d+) (%d+) (%d+) (%d+) (%d+) %d+ 0)|life=%d+(.*)')
        if not lease then lease, prefetched = '', fields end
        -- The only other field may be that of prefetched tokens whose time was over at the last write.
        if prefetched ~= '' and (match(prefetched, '^|prefetched=%d+ (%d+)$') or MAX) + 0 > at then return false end
      end
    end

    if lease ~= '' then
      if not live or of ~= session then return false end
      rate, per, burst = rate + 0, per + 0, burst + 0
      level, unspent = refill(level, now - at, rate, per, burst)
      reply[r + 1], reply[r + 2], reply[r + 3] = ON_LEASE, level, unspent
      reply[r + 4], reply[r + 5], reply[r + 6], reply[r + 7] = rate, per, burst, epoch + 0
      r = r + 7
    else
      if share.burst == 0 or text and at < share.since then return false end
      level, unspent = refill(level, now - at, share.rate, share.per, share.burst)
      if not text then unspent = 0 end -- there is no record to keep a fraction in
      reply[r + 1], reply[r + 2], reply[r + 3] = ON_SHARE, level, unspent
      r = r + 3
    end
    if ask.cost > 0 and level < ask.cost * admitted then admitted = max(0, floor(level / ask.cost)) end
    ask.level, ask.at, ask.lease, ask.prefetched = level, now - unspent, lease, prefetched
  end
  reply[r + 1] = admitted

  for i = 1, #set do
    local ask = set[i]
    local key, taken = KEYS[lastKey + i], ask.cost * admitted
    if taken > 0 then
      local level = ask.level - taken
      local head, needed = format(HEAD, level, ask.at, inc), tofull(level, ask.share)
      if ask.lease == '' then
        call('SET', key, head .. ask.prefetched, 'PX', lifetime(needed))
      else
        call('SET', key, head .. ask.lease .. '|life=' .. lifetime(needed + LEASE_LIFE) .. ask.prefetched, 'KEEPTTL')
      end
    end
  end
  replied, lastKey = r + 1, lastKey + #set
  return true
end

local usualSets = {} -- by text: the sets of a call mostly differ in their keys alone

-- Serves sets until one is not usual. It reports whether all are served.
local function serveWhileUsual()
  for a = nextSet, #ARGV do
    local text = ARGV[a]
    if usualSets[text] == nil then usualSets[text] = readUsualSet(text) end
    if not (usualSets[text] and serveUsual(usualSets[text])) then
      nextSet = a
      return false
    end
  end
  return true
end

if serveWhileUsual() then return reply end
