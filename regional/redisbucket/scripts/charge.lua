-- Charges what was admitted while the store was away. Levels may go below zero. A record that cannot
-- be read stays as it is.
-- KEYS: state, bucket...
-- ARGV: incarnation, then per bucket: tokens, standing share.
-- Reply: {1}; {0} other incarnation.
for i = 2, #KEYS do
  local key, a = KEYS[i], 2 + (i - 2) * 14
  local tokens, s = ARGV[a] + 0, share(a + 1)
  if s.sliding then
    local f = frame(key, s)
    occupy(f, f.at, tokens)
    if f.holding ~= UNREADABLE then keep(f) end
  else
    local was, unspent, at, holding, rate, per, burst, _, _, fields, last, asleep, _, spent = look(key, s)
    local level = math.max(was - tokens, -MAX)
    local ttl, kept = lifetime(s, level, rate, per, burst, last, asleep)
    if holding ~= UNREADABLE then store(key, level, at - unspent, fields, ttl, kept, s.lasts > 0 and spend(spent, was, level)) end
  end
end
return { 1 }
