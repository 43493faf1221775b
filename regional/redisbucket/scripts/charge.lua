-- Charges what was admitted while the store was away. Levels may go below zero. A record that cannot
-- be read stays as it is.
-- KEYS: state, bucket...
-- ARGV: incarnation, then per bucket: tokens, share.
-- Reply: {1}; {0} other incarnation.
for i = 2, #KEYS do
  local tokens, share = unpack(ARGV, 2 * i - 2, 2 * i - 1)
  local b = open(KEYS[i], readShare(share))
  if b.log then b.algorithm.occupy(b, b.at, tokens + 0) else setLevel(b, max(b.level - tokens, -MAX)) end
  save(b)
end
return { 1 }
