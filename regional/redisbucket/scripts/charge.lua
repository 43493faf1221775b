-- Charges what was admitted while the store was away. Levels may go below zero.
-- KEYS: state, bucket...
-- ARGV: incarnation, then per bucket: tokens, standing share.
-- Reply: {1}; {0} other incarnation.
for i = 2, #KEYS do
  local key, a = KEYS[i], 2 + (i - 2) * 14
  local tokens, s = ARGV[a] + 0, share(a + 1)
  if s.sliding then
    local f = frame(key, s)
    occupy(f, f.at, tokens)
    keep(f)
  else
    local was, unspent, at, _, rate, per, burst, _, _, fields, last, asleep, _, spent = look(key, s)
    local level = math.max(was - tokens, -MAX)
    local ttl, kept = lifetime(s, level, rate, per, burst, last, asleep)
    store(key, level, at - unspent, fields, ttl, kept, s.lasts > 0 and spend(spent, was, level))
  end
end
return { 1 }
