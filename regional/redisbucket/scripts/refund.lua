-- Gives back what a take has charged, if the bucket is still the one that was charged.
--
-- Without the charge, the bucket might have been full for a while, and would have gained nothing
-- then. So what it gained in that time is not given back. After another refund, it is not known how
-- full the bucket would have been. Then nothing that it gained since the charge is given back. So
-- the level and all that can still be given back are together never more than the burst, and grow
-- no faster than the bucket. If a request has given tokens back to the bucket since the charge
-- (take.lua), nothing is given back: the room may be full already.
-- KEYS: state, bucket...
-- ARGV: incarnation, config version, then per bucket: tokens, the epoch of the lease, 0 for none, when
--   it was charged, its level before, standing share.
-- Reply: {number of buckets that took tokens back}.
if config ~= ARGV[2] then return { 0 } end

-- vacate frees slots of a sliding window that were used at a given time, if they are still in use.
-- It reports whether it did.
local function vacate(f, at, cost)
  if f.newest == at then
    giveback(f, math.min(cost, f.cost))
    return true
  end
  local before, had, after = string.match(';' .. f.others, '^(.*;)' .. int(at) .. ' (%d+);(.*)$')
  if not before then return false end
  local left = math.max(0, had - cost)
  f.sum = f.sum - had + left
  f.others = string.sub(before, 2) .. (left > 0 and int(at) .. ' ' .. int(left) .. ';' or '') .. after
  return true
end

local n = 0
for i = 2, #KEYS do
  local key, a = KEYS[i], 3 + (i - 2) * 17
  local tokens, leased, charged, before = unpack(ARGV, a, a + 3)
  local s = share(a + 4)
  tokens, charged = tokens + 0, charged + 0
  if s.sliding then
    local f = frame(key, s)
    if f.found and (vacate(f, charged, tokens) or vacate(f, ends(f, charged), tokens)) then
      n = n + 1
      keep(f)
    end
  else
    local level, unspent, at, _, rate, per, burst, epoch, found, fields, last, asleep, _, spent = look(key, s)
    -- If the clock is behind the time of the charge, it is not known what was gained since.
    if found and epoch == leased + 0 and now >= charged then
      local gained = 0
      if rate > 0 and per > 0 then gained = widediv(rate, now - charged, per) + 1 end -- the fraction it had
      local other = fields.refunded
      if not other or other + 0 < charged then
        gained = math.max(0, gained - math.max(0, burst - before))
      end
      tokens = s.lasts > 0 and math.min(tokens, spent) or math.min(tokens - gained, burst - level)
      if fields.given and fields.given + 0 >= charged then tokens = 0 end
      if tokens > 0 then
        n = n + 1
        level = level + tokens
        if level >= burst then unspent = 0 end
        fields.refunded = int(now)
        local ttl, kept = lifetime(s, level, rate, per, burst, last, asleep)
        store(key, level, at - unspent, fields, ttl, kept, s.lasts > 0 and spent - tokens)
      end
    end
  end
end
return { n }
