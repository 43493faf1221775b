-- Updates and returns the region's membership list, from which agents learn how many they are. Entries are opaque here:
-- roster.go of package agentloop encodes them, and decides which have expired.
-- KEYS: the roster, a sorted set that is used as a plain set
-- ARGV: the TTL of the whole roster in milliseconds, the entry to add or '', the entries to remove
-- Reply: all entries
--
-- Names from prepended files: prelude.lua (call).
-- The script is prelude and this file.
for i = 3, #ARGV do call('ZREM', KEYS[1], ARGV[i]) end
if ARGV[2] ~= '' then call('ZADD', KEYS[1], 0, ARGV[2]) end
call('PEXPIRE', KEYS[1], ARGV[1])
return call('ZRANGE', KEYS[1], 0, -1)
