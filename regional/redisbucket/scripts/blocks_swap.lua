-- Writes texts of the region's copy of the blocks, if one text is what the caller has read. It replaces a key of another type.
-- KEYS: the copy
-- ARGV: name, what its text must be, then pairs of name and text
-- Reply: an empty list.
local was = redis.pcall('HGET', KEYS[1], ARGV[1])
if type(was) == 'table' and was.err then
  call('PEXPIRE', KEYS[1], 0)
  was = false
end
if (was or '') == ARGV[2] then call('HSET', KEYS[1], unpack(ARGV, 3)) end
return {}
