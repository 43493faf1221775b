-- Begins a round: returns the batch to report for each of some lines. An unanswered batch is returned again. Otherwise
-- the open entries are sealed into a new one, by swapping the roles of the line's two hashes. It stays unchanged until
-- the leader has answered, so any agent can resend it without double counting. A line without entries is skipped,
-- unless it needs a table or the caller forces it.
-- KEYS: the region's state, then the six keys of each line (budget_line.lua).
-- ARGV: the id for new batches; a string with a character per line, 1 to force it; how many entries the reply may have,
--   at most CHUNK. budget_page.lua reads the rest.
-- Reply: for each batch {the index of its line in this call, its id, the id that it follows (last), the id set by the
--   last full resync (broke), 1 if the line was corrupt and reset, its number of entries, the line's sync marker, the
--   charge log, the number of last, the keys of the first entries, these entries}.
--
-- Names from prepended files: prelude.lua (call, clock, int), budget_line.lua (readLine,
-- entryHashes, hasLostAllowances, serverLife, id, amount, delete) and budget_list.lua (list).
-- The script is prelude, layout, budget_line, budget_list and this file.
local new, forced, left = ARGV[1], ARGV[2], ARGV[3] + 0
local life = serverLife()

-- Reads the head of a line, the hash at KEYS[k]. Its field 'turn' (0 or 1) says which of the two hashes of entries is
-- open, 'sealed' is the id of the unanswered batch or '0', and 'exceptions' counts the per-key allowances.
local function read(k)
  local openIndex, batch, last, broke, perKeyCount, mark, answered, serial, lostWrites, lastNumber = unpack(call('HMGET',
    KEYS[k], 'turn', 'sealed', 'last', 'broke', 'exceptions', 'mark', 'answered', 'serial', 'lostWrites', 'lastNumber'))
  local open, sealed = entryHashes(k, openIndex)
  batch = id(batch)
  local count = amount(call('HGET', batch == '0' and open or sealed, '#count'))
  local log
  if batch == '0' then log = call('GET', KEYS[k + LOG]) else log = call('HGET', sealed, '#log') end
  -- Only an empty line is checked for lost allowances. One with entries is reported anyway, and budget_apply.lua makes
  -- the same check.
  local needsTable = id(last) == '0' or count == 0 and not log and hasLostAllowances(k, int(amount(perKeyCount)))
  -- After a restart or a failover, even an idle line reports. If it was rolled back, it would drop its next charges.
  if answered and answered ~= life then needsTable = true end
  return {
    openIndex = openIndex, batch = batch, last = id(last), broke = id(broke), open = open, sealed = sealed,
    count = count, needsTable = needsTable, mark = mark or '', log = log, serial = amount(serial),
    hasLostWrites = lostWrites == '1', lastNumber = lastNumber or '0',
  }
end

-- Seals the open entries and the charge log of the line at KEYS[k] into a new batch.
local function seal(k, line)
  delete(line.sealed) -- it is empty, unless the head was lost
  if line.serial == 0 then
    -- The first serial number is the time, so that it differs from those in the running totals of a lost line.
    line.serial = clock()
    call('HSET', KEYS[k], 'brokeAt', int(line.serial))
  end
  call('HSET', KEYS[k], 'sealed', new, 'turn', line.openIndex == '1' and '0' or '1', 'serial', int(line.serial + 1))
  line.batch, line.sealed = new, line.open
  if line.hasLostWrites then -- see lost_writes.go
    line.broke = line.last
    call('HSET', KEYS[k], 'broke', line.broke, 'lostWrites', '0')
  end
  if line.log then
    call('HSET', line.sealed, '#log', line.log)
    delete(KEYS[k + LOG])
  end
  delete(KEYS[k + VIEW])
end

local reply = {}
for i = 1, #forced do
  local k = 2 + LINE_KEYS * (i - 1)
  local line = readLine(read, k)
  local isForced = string.sub(forced, i, i) == '1'
  local needsBatch = line.count > 0 or line.log or line.needsTable or line.hasLostWrites or isForced
  if line.batch == '0' and needsBatch then seal(k, line) end
  if line.batch ~= '0' then
    local listed = min(line.count, left)
    left = left - listed
    reply[#reply + 1] = {
      i, line.batch, line.last, line.broke, line.lost and 1 or 0, line.count, line.mark, line.log or '',
      line.lastNumber, list(line.sealed, 1, listed),
    }
  end
end
return reply
