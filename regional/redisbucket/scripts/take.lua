-- Serves requests on several sets of buckets, one set after the other, and the requests of a set in
-- their order. Each request takes from all buckets and budgets of its set or from none. A set with
-- budgets has one run; budget_take.lua has their words and verdicts.
--
-- A take has three paths. They decide alike, and each leaves a set that it cannot serve untouched for the next:
--
--   plain     plain_call.lua     Plain checks: budgets with fixed windows that are far from their limit, alone or
--                                with token buckets. It has scripts of its own, take_plain.lua and
--                                take_plain_budgets.lua. The agent sends what they leave again (detour.go).
--   short     this file          Token buckets on their standing share or on a live lease, for equal requests that
--                                just take tokens, or for one settlement.
--   general   take_general.lua   All else, such as windows, debts, unequal costs and prefetching.
--
-- The last two are in one script, and leave budgets to budget_take.lua. Without rate limits, take_budgets.lua takes
-- their place. Redis runs a script from its first line at each call, so the short path comes before the files that it
-- does not need, and makes no table for a bucket.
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
--   the verdicts on its budgets;
--   with prefetching, for each bucket how much is prefetched, and for how long}.
-- With budgets, the time on the server's clock follows the last set.
if config ~= ARGV[2] then return { 0 } end

-- A balance begins with its form.
local ON_SHARE = 1 -- then level, unspent
local ON_LEASE = 2 -- then level, unspent, rate, per, burst, epoch
local GENERAL = 3 -- then what describe in take_general.lua says
local MISSING = 4 -- as ON_SHARE, for a refund to a bucket without a record

local reply, replied = { 1, high, 0, 0, 0, 0 }, 2 -- with room for one bucket; replied is its length
local nextSet, lastKey = 4 + ARGV[3], 1 -- in ARGV and KEYS: all before is served

-- A share, if it is of a token bucket without debts or for settlements, and its mode leaves the decision to the bucket.
-- limit is the whole field that its records have, if any: see limit_change.lua.
local function readUsualShare(text)
  if string.sub(text, -2) ~= ' 0' then return false end -- its records outlast the refill: see lasts in share.lua
  local costs, mode, rate, per, burst, base, since, began =
    match(text, '^%l*bucket (%l+ %d+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+)')
  local settles = costs ~= 'admit 0' and costs and match(costs, '^settle') or false
  return (settles or costs == 'admit 0') and (live or mode == 'standing' or mode == 'hold') and {
    settles = settles,
    rate = rate + 0, per = per + 0, burst = burst + 0, base = base + 0, since = since + 0, began = began + 0,
    limit = match(text, '^whole') and '|limit=' .. rate .. ' ' .. per .. ' ' .. burst or '',
    lastLevel = false, lastAt = false, lastHead = false, lastLife = false, -- see writeUsual
  }
end

local usual = {} -- shares and sets by their text: the sets of a call mostly differ in their keys alone

-- A set, if it has one run, prefetches nothing, and has usual shares: the number of requests, and an ask
-- for each bucket. An ask has room for what readUsual notes in it. Only a single settlement may give tokens
-- back, and not in a cluster, where the record notes that.
local function readUsualSet(text)
  local numbers, requests, costs = match(text, '^on ([^;]+); (%d+) cost ([%d -]+)$')
  if not numbers then return false end
  local set = { requests = requests + 0 }
  repeat
    local number, cost
    number, numbers = match(numbers, '(%d+)(.*)')
    cost, costs = match(costs, '(%S+)(.*)')
    local share = ARGV[3 + number]
    usual[share] = usual[share] or readUsualShare(share)
    if not usual[share] then return false end
    cost = cost + 0
    if cost < 0 and (apart or requests ~= '1' or not usual[share].settles) then return false end
    set[#set + 1] = { share = usual[share], cost = cost, level = 0, at = 0, lease = '', prefetched = '', full = 0 }
  until numbers == ''
  return set
end

-- Refills the bucket of key, notes it in ask, and puts its balance after reply[r]. It returns the new
-- end of the reply, or nothing if the record (record.lua) is not usual. A missing record counts as
-- one with the level base at the time began. lease and prefetched are whole fields, kept as they are.
local function readUsual(key, ask, r)
  local share, text = ask.share, redis.pcall('GET', key)
  local level, at, unspent, lease, prefetched = share.base, share.began, 0, '', ''
  local of, epoch, rate, per, burst -- of the lease; of is its session
  if text then
    if text.err then return end
    local incarnation, from -- where the named fields begin
    level, at, incarnation, from = match(text, '^(%-?%d+) (%d+) ([^|]*)()')
    if incarnation ~= inc or #level > 17 then return end
    level, at = level + 0, at + 0
    if at > now then return end -- the clock has stepped back
    if share.limit ~= '' then
      if string.find(text, share.limit, from, true) ~= from then return end
      from = from + #share.limit
    end
    if from <= #text then
      lease, of, epoch, rate, per, burst, prefetched = match(text, '^(|lease=(%d+) (%d+) (%d+) (%d+) (%d+) %d+ 0)|life=%d+(.*)', from)
      if not lease then lease, prefetched = '', string.sub(text, from) end
      -- The only other field may be that of prefetched tokens whose time was over at the last write.
      if prefetched ~= '' and (match(prefetched, '^|prefetched=%d+ (%d+)$') or MAX) + 0 > at then return end
    end
  end

  if lease == '' then
    if share.burst == 0 or text and at < share.since then return end -- no share, or a newer one
    level, unspent = refill(level, now - at, share.rate, share.per, share.burst)
    if not text then unspent = 0 end -- there is no record to keep a fraction in
    reply[r + 1], reply[r + 2], reply[r + 3] = ON_SHARE, level, unspent
    if ask.cost < 0 then
      ask.full = text and share.burst or level -- without a record, it gains nothing
      if not text then reply[r + 1] = MISSING end
    end
    r = r + 3
  else
    if not live or of ~= session then return end
    rate, per, burst = rate + 0, per + 0, burst + 0
    level, unspent = refill(level, now - at, rate, per, burst)
    reply[r + 1], reply[r + 2], reply[r + 3] = ON_LEASE, level, unspent
    reply[r + 4], reply[r + 5], reply[r + 6], reply[r + 7] = rate, per, burst, epoch + 0
    r = r + 7
    ask.full = burst
  end
  ask.level, ask.at, ask.lease, ask.prefetched = level, now - unspent, lease, prefetched
  return r
end

-- Writes the record of an ask with a new level, as save in token_bucket.lua does. Buckets that were
-- full all end alike, and formatting is dear, so a share remembers its last record without a lease.
local function writeUsual(key, ask, level)
  local share, at = ask.share, ask.at
  if ask.lease ~= '' then
    local life = lifetime(tofull(level, share) + LEASE_LIFE)
    local head = format(HEAD, level, at, inc) .. share.limit
    call('SET', key, head .. ask.lease .. '|life=' .. life .. ask.prefetched, 'KEEPTTL')
    return
  end
  if level ~= share.lastLevel or at ~= share.lastAt then
    share.lastLevel, share.lastAt = level, at
    share.lastHead, share.lastLife = format(HEAD, level, at, inc) .. share.limit, lifetime(tofull(level, share))
  end
  call('SET', key, share.lastHead .. ask.prefetched, 'PX', share.lastLife)
end

-- Serves sets until one is not usual; of that one it writes nothing. It reports whether all are served.
local function serveWhileUsual()
  for a = nextSet, lastSet do
    nextSet = a
    local text = ARGV[a]
    if usual[text] == nil then usual[text] = readUsualSet(text) end
    local set = usual[text]
    if not set then return false end

    local admitted, r = set.requests, replied
    for i = 1, #set do
      local ask = set[i]
      r = readUsual(KEYS[lastKey + i], ask, r)
      if not r then return false end
      if ask.level < ask.cost * admitted and ask.cost > 0 then
        if ask.share.settles then return false end -- it leaves a debt
        admitted = max(0, floor(ask.level / ask.cost))
      end
    end
    if judgeBudgets then admitted = judgeBudgets(admitted) end
    for i = 1, #set do
      local ask = set[i]
      local taken = ask.cost * admitted
      if taken > 0 then
        writeUsual(KEYS[lastKey + i], ask, ask.level - taken)
      elseif taken < 0 and ask.level < ask.full then
        local level = min(ask.level - taken, ask.full)
        if level == ask.full then ask.at = now end -- a full bucket has no unspent time
        writeUsual(KEYS[lastKey + i], ask, level)
      end
    end
    replied, lastKey = r + 1, lastKey + #set
    reply[replied] = admitted
    if chargeBudgets then replied = chargeBudgets(admitted, reply, replied) end
  end
  if saveBudgets then saveBudgets(reply, replied) end
  return true
end

if serveWhileUsual() then return reply end
