-- Reads fields of the hash in which a region caches the deny list (blocks.go). A key of the wrong type counts as
-- missing, so that agents rewrite it.
-- KEYS: the hash
-- ARGV: field names
-- Reply: their values, '' for a missing one.
--
-- The script is prelude and this file.
local texts, reply = redis.pcall('HMGET', KEYS[1], unpack(ARGV)), {}
for i = 1, #ARGV do reply[i] = texts[i] or '' end
return reply
