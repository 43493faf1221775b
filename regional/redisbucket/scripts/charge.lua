-- Charges what was admitted while the store was away, or in other regions. Levels may go below zero.
-- A record that cannot be read stays as it is.
-- KEYS: state, bucket...
-- ARGV: incarnation, then per bucket: tokens, the level and the time of a bucket.Ceiling, share.
-- Reply: {1}; {0} other incarnation.
--
-- The script is prelude, [node], [place], region, refill, share, record, bucket, limit_change, token_bucket,
-- fixed_window, sliding_window, algorithms and this file.
for i = 2, #KEYS do
  local tokens, ceiling, ceilingAt, share = unpack(ARGV, 4 * i - 6, 4 * i - 3)
  local b = open(KEYS[i], readShare(share))
  if b.log then b.algorithm.occupy(b, b.at, tokens + 0) else setLevel(b, max(b.level - tokens, -MAX)) end
  if ceilingAt ~= '0' then
    local c = b.capacity
    local most = refill(ceiling + 0, b.at - b.unspent - ceilingAt, c.rate, c.per, c.burst)
    setLevel(b, min(b.level, most))
  end
  save(b)
end
return { 1 }
