-- Adds the entries of a batch as late costs, once.
-- KEYS: state, the four keys of the line, the mark of the batch.
-- ARGV: key, net, chosen, made, latest and netted of each entry.
-- Reply: {1 if they are added, now or earlier, and 0 if the line has no table; 1 if the line was lost}.
local REMEMBERED = 3600 * 1000000
local now, mark = clock(), redis.pcall('GET', KEYS[6])
mark = type(mark) == 'string' and tonumber(mark)
if mark and now - mark < REMEMBERED then return { 1, 0 } end
local line = readLine(readOpen, 2)
if line.last == '0' then return { 0, line.lost and 1 or 0 } end
for a = 1, #ARGV, 6 do
  local entry = entryOf(line, ARGV[a])
  charge(line, entry, ARGV[a + 1] + 0, ARGV[a + 2] + 0, ARGV[a + 3] + 0, ARGV[a + 4] + 0, now, 0)
  entry.netted = max(entry.netted, ARGV[a + 5] + 0)
end
writeOpen(line)
call('SET', KEYS[6], int(now), 'PX', int(REMEMBERED / 1000 + 1000))
return { 1, 0 }
