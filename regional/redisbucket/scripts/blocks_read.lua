-- Reads texts of the region's copy of the blocks. A key of another type counts as missing.
-- KEYS: the copy
-- ARGV: names
-- Reply: their texts, '' for one that is missing.
local texts, reply = redis.pcall('HMGET', KEYS[1], unpack(ARGV)), {}
for i = 1, #ARGV do reply[i] = texts[i] or '' end
return reply
