-- Gives a lifetime to the records of leases whose session is over.
-- KEYS: state, leased keys, bucket...
-- ARGV: incarnation, then per bucket its key.
-- Reply: {1}; {0} other incarnation.
--
-- The script is prelude, layout, [node], [place], [here], record and this file.
local inc, session = unpack(call('HMGET', KEYS[1], 'inc', 'session'))
if inc ~= ARGV[1] then return { 0 } end
for i = 3, #KEYS do
  local key = KEYS[i]
  local record = read(key)
  local fields = record and record.fields or {}
  if not fields.lease or readLease(fields.lease).session ~= session then -- it has no lease of the present session
    if fields.life then call('PEXPIRE', key, fields.life, 'NX') end -- NX: a write may have set one already
    call('ZREM', KEYS[2], ARGV[i - 1])
  end
end
return { 1 }
