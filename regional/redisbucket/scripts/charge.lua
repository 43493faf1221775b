-- Charges what was admitted while the store was away, or in other regions. Levels may go below zero.
-- A record that cannot be read stays as it is.
-- KEYS: state, bucket...
-- ARGV: incarnation, then per bucket: tokens, their age, the level and the time of a bucket.Ceiling, share.
-- Reply: {1}; {0} other incarnation.
--
-- The script is prelude, [node], [place], region, refill, share, record, bucket, limit_change, token_bucket,
-- fixed_window, sliding_window, algorithms and this file.

-- Uses slots of a sliding window for an admission that is age old. It mirrors Log.admitEarlier in package bucket.
local function occupyEarlier(b, age, cost)
  local log, window = b.log, b.algorithm
  if age <= 0 then return window.occupy(b, b.at, cost) end
  cost = min(cost, MAX - log.sum)
  if cost <= 0 or age >= b.share.per then return end
  local at = window.when(b, max(1, b.at - age))
  if at >= log.newest then return window.occupy(b, at, cost) end

  local older, younger = log.others, ''
  log.sum = log.sum + cost
  for from, t, had, rest in gmatch(log.others, '()(%d+) (%d+);()') do
    if t + 0 >= at then
      older, younger = string.sub(log.others, 1, from - 1), string.sub(log.others, from)
      if t + 0 == at then cost, younger = cost + had, string.sub(log.others, rest) end
      break
    end
  end
  log.others = older .. int(at) .. ' ' .. int(cost) .. ';' .. younger
end

for i = 2, #KEYS do
  local tokens, age, ceiling, ceilingAt, share = unpack(ARGV, 5 * i - 8, 5 * i - 4)
  local b = open(KEYS[i], readShare(share))
  if b.log then occupyEarlier(b, age + 0, tokens + 0) else setLevel(b, max(b.level - tokens, -MAX)) end
  if ceilingAt ~= '0' then
    local c = b.capacity
    local most = refill(ceiling + 0, b.at - b.unspent - ceilingAt, c.rate, c.per, c.burst)
    setLevel(b, min(b.level, most))
  end
  save(b)
end
return { 1 }
