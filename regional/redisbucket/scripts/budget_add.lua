-- Adds usage or refunds from an agent's memory to a line's open entries, without checking allowances. An idempotency
-- key makes retries harmless for an hour. A line refuses while it has no table, or has had no answer since Redis
-- restarted, because the next answer could drop the entries. budget_flush.lua is the variant with tickets.
-- KEYS: the region's state, the six keys of the line, the idempotency key of the batch, the hint of each entry.
-- ARGV: the entries, as chargeListed in budget_open.lua reads them.
-- Reply: {1 if they are added, now or earlier, and 0 if the caller must retry; 1 if the line was corrupt and reset}.
--
-- Times are microseconds. Names from prepended files: prelude.lua (call, clock, int), budget_line.lua (readLine,
-- mayBeOutdated), budget_entry.lua (writeOpen) and budget_open.lua (readOpen, chargeListed).
local REMEMBERED = 3600 * 1000000
local now, mark = clock(), redis.pcall('GET', KEYS[8])
mark = type(mark) == 'string' and tonumber(mark)
if mark and now - mark < REMEMBERED then return { 1, 0 } end
local line = readLine(readOpen, 2)
if line.last == '0' or mayBeOutdated(KEYS[2]) then return { 0, line.lost and 1 or 0 } end
chargeListed(line, 1, now)
writeOpen(line)
call('SET', KEYS[8], int(now), 'PX', int(REMEMBERED / 1000 + 1000))
return { 1, 0 }
