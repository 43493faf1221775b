-- Changes the roster of the region's agents: see roster.go of package agentloop.
-- KEYS: the roster
-- ARGV: its life in milliseconds, the entry to add or '', the entries to remove
-- Reply: all entries
for i = 3, #ARGV do call('ZREM', KEYS[1], ARGV[i]) end
if ARGV[2] ~= '' then call('ZADD', KEYS[1], 0, ARGV[2]) end
call('PEXPIRE', KEYS[1], ARGV[1])
return call('ZRANGE', KEYS[1], 0, -1)
