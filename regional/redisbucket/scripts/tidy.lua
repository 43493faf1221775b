-- Gives a lifetime to the records of leases whose session is over.
-- KEYS: state, leased keys, bucket...
-- ARGV: incarnation, then per bucket its key.
-- Reply: {1}; {0} other incarnation.
local st = call('HMGET', KEYS[1], 'inc', 'session')
if st[1] ~= ARGV[1] then return { 0 } end
for i = 3, #KEYS do
  local key = KEYS[i]
  local _, _, _, fields = read(key)
  fields = fields or {}
  if not fields.lease or string.match(fields.lease, '^%d+') ~= st[2] then -- it has no lease of the present session
    if fields.life then call('PEXPIRE', key, fields.life, 'NX') end -- NX: a write may have set one already
    call('ZREM', KEYS[2], ARGV[i - 1])
  end
end
return { 1 }
