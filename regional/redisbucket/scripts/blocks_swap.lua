-- A compare-and-set on the hash in which a region caches the deny list (blocks.go). It writes only if one field still
-- has the value that the caller has read, so that a slow agent cannot overwrite a newer list. A key of the wrong type
-- is deleted first.
-- KEYS: the hash
-- ARGV: the field to compare, its expected value ('' if missing), then pairs of field and value
-- Reply: an empty list, whether or not it has written.
--
-- Names from prepended files: prelude.lua (call).
-- The script is prelude and this file.
local was = redis.pcall('HGET', KEYS[1], ARGV[1])
if type(was) == 'table' and was.err then
  call('PEXPIRE', KEYS[1], 0)
  was = false
end
if (was or '') == ARGV[2] then call('HSET', KEYS[1], unpack(ARGV, 3)) end
return {}
