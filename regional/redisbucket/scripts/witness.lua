-- Begins a new incarnation if the data has gone back in time, and renews the caller's mark: see witness.go.
-- KEYS: state, the caller's mark
-- ARGV: what the first line names. seen is the latest mark that the caller was answered, 0 for none.
--   new, after and region are those of begin.lua. life is that of the mark, in milliseconds.
-- Reply: {mark, code}; 0 the incarnation goes on, 1 it lacked the caller's mark, 2 nobody can vouch for it.
--   The mark is 0 if there is no state of this region.
local seen, new, after, region, life = unpack(ARGV)
local owner, since, hwm = unpack(call('HMGET', KEYS[1], 'region', 'since', 'hwm'))
if owner ~= region then return { 0, 0 } end
local now, mark, code = clock(), tonumber(redis.pcall('GET', KEYS[2])) or 0, 0
seen, since = seen + 0, since + 0
if mark < seen and since <= seen then -- a younger incarnation has answered the loss already
  code = 1
elseif seen == 0 and now - hwm > after + 0 then
  code = 2
end
if code > 0 then begin(new, after, region, now) end
mark = math.max(now, mark + 1, seen, since)
call('SET', KEYS[2], int(mark), 'PX', life)
return { mark, code }
