-- Takes up to want tokens for an agent, after all requests. It returns how many, and how long they
-- may be used: see grantPrefetch in package bucket.
local function prefetch(b, want)
  local SPAN = 100000 -- bucket.PrefetchSpan
  if want == 0 or b.share.algorithm ~= 'bucket' or b.holding ~= LEASE and b.holding ~= STANDING then return 0, 0 end
  local t, capacity = max(high, b.at), b.capacity
  local ends = t + SPAN
  if b.holding == LEASE then ends = min(ends, deadline) end
  local till, earlier = ends, 0
  if b.prefetched and t < b.prefetched.till then till, earlier = b.prefetched.till, b.prefetched.tokens end
  local span = min(ends, till) - t
  if span < SPAN / 10 then return 0, 0 end
  local part, gain = floor(capacity.burst / 8), refill(0, SPAN, capacity.rate, capacity.per, capacity.burst)
  if part < floor(gain / 2) then return 0, 0 end
  local tokens = min(want, b.level - floor(capacity.burst / 2), part - earlier, gain - earlier)
  if tokens <= 0 or tokens < floor(want / 4) then return 0, 0 end
  b.fields.prefetched = int(earlier + tokens) .. ' ' .. int(till)
  setLevel(b, b.level - tokens)
  return tokens, span
end
