-- The general path of a take. It checks and charges what the short path in take.lua cannot, such as windows, debts and
-- refunds, and mirrors TakeRuns of package bucket. take.lua says which path serves what, and has the arguments and
-- the reply.
--
-- A set is the requests for the same buckets, and a run is consecutive requests of a set with equal costs. A request is
-- charged to all its buckets and budgets, or to none. After each set, serveWhileUsual resumes the short path, and
-- returns true when no set is left.
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: budget_take.lua or no_budgets.lua
-- (judgeBudgets, chargeBudgets), take.lua (reply, replied, nextSet, lastKey, serveWhileUsual, GENERAL), share.lua
-- (readShare), bucket.lua (held, epochInForce), algorithms.lua (open, save), cost.lua (admits, charge) and prefetch.lua
-- (prefetch).
--
-- The script is prelude, [node], [place], region, refill, [budget_line], [budget_total], [budget_plans],
-- [budget_entry], [frozen_v6_entry], [budget_hint], [budget_refund], [budget_take], [mark_shard], [take_marks],
-- [no_budgets], take, share, record, bucket, limit_change, token_bucket, fixed_window, sliding_window, algorithms,
-- cost, prefetch and this file.

local parsed = {} -- shares and sets by their text

local function numbers(text)
  local list = {}
  for number in gmatch(text, '%S+') do list[#list + 1] = number + 0 end
  return list
end

-- Parses a set such as "on 1 2; 3 cost 10 500; prefetch 80 0". It has two buckets, with the call's first and second
-- configuration (share.lua). Three requests each cost 10 and 500, and the agent wants 80 of the first in advance.
local function readSet(text)
  local prefetch = match(text, '; prefetch (.+)')
  local set = { shares = {}, runs = {}, prefetch = prefetch and numbers(prefetch) }
  for number in gmatch(match(text, '^on ([^;]+)'), '%d+') do
    local share = ARGV[3 + number]
    parsed[share] = parsed[share] or readShare(share)
    set.shares[#set.shares + 1] = parsed[share]
  end
  for requests, costs in gmatch(text, '; (%d+) cost ([^;]+)') do
    set.runs[#set.runs + 1] = { requests = requests + 0, costs = numbers(costs) }
  end
  return set
end

local function say(number)
  replied = replied + 1
  reply[replied] = number
end

-- Adds a balance to the reply: the fields of bucket.Balance that its algorithm has.
local function describe(b)
  local r, capacity = replied, b.capacity
  reply[r + 1], reply[r + 2], reply[r + 3] = GENERAL, b.level, b.unspent
  reply[r + 4], reply[r + 5], reply[r + 6], reply[r + 7] = capacity.rate, capacity.per, capacity.burst, epochInForce(b)
  reply[r + 8], reply[r + 9] = b.holding, b.found and 1 or 0
  replied = r + 9
  if b.log then
    say(b.algorithm.over(b))
    say(b.algorithm.fresh(b))
  else
    say(b.spent or held(b, b.at))
  end
end

-- Serves a run, and returns how many of its requests are admitted.
local function serveRun(buckets, run, isFirst)
  local admitted = run.requests
  for i = 1, #buckets do admitted = admits(buckets[i], run.costs[i], admitted) end
  if judgeBudgets and isFirst then admitted = judgeBudgets(admitted) end
  say(admitted)
  for i = 1, #buckets do
    local b, cost = buckets[i], run.costs[i]
    if admitted > 0 then charge(b, cost, admitted) end
    if b.log then
      if admitted > 0 then b.algorithm.followLevel(b) end
      local waits = admitted < run.requests and cost > 0 and cost > b.level and cost <= b.capacity.burst
      say(waits and b.algorithm.awaits(b, cost - b.level) or 0)
    end
  end
  if chargeBudgets and isFirst then replied = chargeBudgets(admitted, reply, replied) end
  return admitted
end

local function serve(set)
  local buckets, admitted = {}, 0
  for i = 1, #set.shares do
    buckets[i] = open(KEYS[lastKey + i], set.shares[i])
    describe(buckets[i])
  end
  for i = 1, #set.runs do admitted = admitted + serveRun(buckets, set.runs[i], i == 1) end
  for i = 1, set.prefetch and #buckets or 0 do
    local tokens, span = prefetch(buckets[i], admitted > 0 and set.prefetch[i] or 0)
    say(tokens)
    say(span)
  end
  -- All results of this set are computed. From here on, only the server can fail.
  for i = 1, #buckets do
    if buckets[i].changed then save(buckets[i]) end
  end
  lastKey = lastKey + #buckets
end

repeat
  local text = ARGV[nextSet]
  parsed[text] = parsed[text] or readSet(text)
  serve(parsed[text])
  nextSet = nextSet + 1
until serveWhileUsual()
return reply
