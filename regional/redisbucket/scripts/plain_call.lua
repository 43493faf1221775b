-- The script for plain checks: requests that just take tokens from token buckets, and from budgets with fixed
-- windows (Check.MayLog). They are most of a region's load, so this script is built for speed: one MGET reads all that
-- a call usually needs, the arguments are binary, and no table is made for a request. BenchmarkPlan measures it.
--
-- It decides as take.lua does, but only the usual case. It leaves any other set of identical requests untouched, and
-- the agent sends that to take.lua (detour.go). This file has the main loop; plain_bucket.lua and plain_budget.lua
-- follow.
--
-- KEYS: the region's state; the receipt (abandoned_call.go); the buckets, the hints and the views of the call; then the
--   other five keys of each line.
-- ARGV: incarnation, config version, the plan, the number of the call, the TTL of a receipt in milliseconds, and texts
--   that the plan refers to. The plan has the number of sets and the index in KEYS of the last view. Each set then has
--   its number of requests, its size in bytes, and its asks. It has the first ask's kind, and each ask the next one's,
--   or 0.
-- Reply: {0} if stale. Else {1, the region's time, the receipt, the packed results of all asks of the served sets}. The
--   receipt has the number of the call, and for each set how many requests are admitted, or why it was not served.
--   {2} says that the script cannot run here.
--
-- Amounts are micro-tokens, and other times microseconds. Names from prepended files: prelude.lua (call, int).
local UNUSUAL_KEY, UNUSUAL_LINE = -1, -2 -- why a set is not served
local BUCKET, BUDGET = 1, 2 -- kinds of asks
local KEYS, ARGV, pcall = KEYS, ARGV, pcall -- locals are faster

-- ACLs that were written for release 0.6.0 lack these two commands, and some servers lack the function that tells.
local _, mayRead = pcall(redis.acl_check_cmd, 'MGET', KEYS[1])
local _, mayAppend = pcall(redis.acl_check_cmd, 'APPEND', KEYS[1], '')
if mayRead ~= true or mayAppend ~= true then return { 2 } end

local pack, decode = struct.pack, struct.unpack
local plan = ARGV[3]
local setCount, lastView, firstSet = decode('<HH', plan)
-- values[k] is the value of KEYS[k], and follows this call's writes. A key of another type reads as missing.
local values = call('MGET', unpack(KEYS, 1, lastView))
if values[2] == 'void' then return { 0 } end

-- serve[kind](p, n, r) serves the ask at byte p of the plan and those after it in the set, for up to n requests. It
-- judges its ask, calls the function of the next one, and then charges as many requests as all have admitted. So
-- nothing is written before the whole set is judged. It puts its result into results[r], and returns that number of
-- requests or why the set is not served, and the index of the last result.
local serve, results = { false, false }, {}

local function servePlain(regionTime)
  local outcomes, charged = { ARGV[4] }, false
  local p, resultCount = firstSet, 0
  for i = 1, setCount do
    local requests, size, kind, firstAsk = decode('<HI4B', plan, p)
    local admitted, last = serve[kind](firstAsk, requests, resultCount + 1)
    if admitted >= 0 then resultCount = last end
    if admitted > 0 then charged = true end
    outcomes[i + 1] = admitted == 1 and '1' or int(admitted)
    p = p + size
  end
  local receipt = table.concat(outcomes, ' ')
  if charged then call('SET', KEYS[2], receipt, 'PX', ARGV[5]) end
  return { 1, regionTime, receipt, table.concat(results, '', 1, resultCount) }
end
