-- The rollback detector, for servers that hide the ids which would reveal a restart or a failover: see
-- rollback_detector.go. Each agent has a write counter in Redis, a timestamp that every run advances. If the agent has
-- seen 900 and Redis has 700, writes were lost. A new incarnation then begins, so that spent tokens are not spent
-- again.
-- KEYS: the region's state, the caller's write counter
-- ARGV: seen, new, after, region, life, lag. seen is the last counter that the caller received, 0 for none. new, after
--   and region are passed to begin (begin.lua). life is the counter's TTL in milliseconds. The data is recent if the
--   counter is at most lag behind.
-- Reply: {counter, code}. With code 0 the incarnation continues. A new one has begun with 1, because writes were lost,
--   and with 2, because the caller has no counter to compare and the data was unused for longer than after. The counter
--   is 0 if Redis has no state of this region.
--
-- Counters and after are microseconds. 'hwm' is the latest time that the region has recorded. Names from prepended
-- files: prelude.lua (call, clock, int) and begin.lua (begin, MAX_SKEW).
-- The script is prelude, layout, [node], begin and this file.
local seen, new, after, region, life, lag = unpack(ARGV)
local owner, since, hwm = unpack(call('HMGET', KEYS[1], 'region', 'since', 'hwm'))
if owner ~= region then return { 0, 0 } end
local now, counter, code = clock(), tonumber(redis.pcall('GET', KEYS[2])) or 0, 0
seen, since = seen + 0, since + 0
if counter < seen and since <= seen then -- a newer incarnation would already cover the loss
  code = 1
elseif seen == 0 and now - hwm > after + 0 then
  code = 2
end
local isRecent = code == 1 and seen - counter <= lag + 0 and hwm - now <= MAX_SKEW
if code > 0 then begin(new, after, region, now, isRecent) end
counter = math.max(now, counter + 1, seen, since)
call('SET', KEYS[2], int(counter), 'PX', life)
return { counter, code }
