-- Undoes a charge because another partition has denied the request, or because the request has not
-- waited for the answer, if the bucket is still the one that was charged. A caller's refund is a negative cost: see cost.lua.
--
-- Without the charge, the bucket might have been full for a while, and would have gained nothing
-- then. So what it gained in that time is not given back. After another refund, it is not known how
-- full the bucket would have been. Then nothing that it gained since the charge is given back. So
-- the level and all that can still be given back are together never more than the burst, and grow
-- no faster than the bucket. If a request has given tokens back to the bucket since the charge
-- (cost.lua), nothing is given back: the room may be full already.
-- KEYS: state, bucket...
-- ARGV: incarnation, config version, then per bucket: tokens, the epoch of the lease, 0 for none, when
--   it was charged, its level before, share.
-- Reply: {number of buckets that took tokens back}.
--
-- The script is prelude, [node], [place], region, refill, share, record, bucket, limit_change, token_bucket,
-- fixed_window, sliding_window, algorithms and this file.
if config ~= ARGV[2] then return { 0 } end

-- vacate frees slots of a sliding window that were used at a given time, if they are still in use.
-- It reports whether it did.
local function vacate(b, at, cost)
  local log = b.log
  if log.newest == at then
    b.algorithm.giveback(log, min(cost, log.cost))
    return true
  end
  local before, had, after = match(';' .. log.others, '^(.*;)' .. int(at) .. ' (%d+);(.*)$')
  if not before then return false end
  local left = max(0, had - cost)
  log.sum = log.sum - had + left
  log.others = string.sub(before, 2) .. (left > 0 and int(at) .. ' ' .. int(left) .. ';' or '') .. after
  return true
end

-- restore gives a charge back to a token bucket or a fixed window. It reports whether it gave anything.
local function restore(b, charge)
  local capacity, fields = b.capacity, b.fields
  -- If the clock is behind the time of the charge, it is not known what was gained since.
  if epochInForce(b) ~= charge.epoch or now < charge.at or now - charge.at >= UNDO_WITHIN then return false end
  if fields.given and fields.given + 0 >= charge.at then return false end
  local gained = 0
  if capacity.rate > 0 and capacity.per > 0 then
    gained = widediv(capacity.rate, now - charge.at, capacity.per) + 1 -- the fraction it had
  end
  local hadItsBurst = held(b, charge.at) == 0 -- no prefetched tokens have taken up a part of it since
  if hadItsBurst and (not fields.refunded or fields.refunded + 0 < charge.at) then
    gained = max(0, gained - max(0, capacity.burst - charge.before))
  end
  local tokens = b.spent and min(charge.tokens, b.spent) or min(charge.tokens - gained, capacity.burst - held(b, b.at) - b.level)
  if tokens <= 0 then return false end
  setLevel(b, b.level + tokens)
  if b.level >= capacity.burst then b.unspent = 0 end
  fields.refunded = int(now)
  return true
end

local function undo(b, charge)
  if not b.log then return restore(b, charge) end
  return vacate(b, charge.at, charge.tokens) or vacate(b, b.algorithm.ends(b, charge.at), charge.tokens)
end

local n = 0
for i = 2, #KEYS do
  local a = 3 + (i - 2) * 5
  local tokens, epoch, at, before, share = unpack(ARGV, a, a + 4)
  local b = open(KEYS[i], readShare(share))
  if b.found and undo(b, { tokens = tokens + 0, epoch = epoch + 0, at = at + 0, before = before + 0 }) then
    n = n + 1
    save(b)
  end
end
return { n }
