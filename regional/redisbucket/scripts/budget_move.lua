-- Migrates one key from a leased bucket to a budget, so that its usage survives the upgrade to budgets
-- (budget_carry_over.go). It adds the bucket's usage to a line as a late cost, and deletes the bucket's record in the
-- same step, so that the usage counts once.
-- KEYS: the region's state, the six keys of the line, the migration flag, the record, the set of leased keys, the hint.
-- ARGV: incarnation, the key of the record, that of the budget, the plan limit, the standing share.
-- Reply: {code}; 1 nothing is left to move, 2 moved, 3 the line cannot take it yet, 0 other incarnation.
--
-- Amounts are micro-tokens. Names from prepended files: prelude.lua (call), region.lua (inc, now, the check of the
-- incarnation), share.lua (readShare), record.lua (read), algorithms.lua (open), budget_line.lua (readLine, add,
-- delete), budget_entry.lua (charge, writeOpen) and budget_open.lua (readOpen, wholeEntryOf).
-- The script is prelude, [node], [place], region, refill, share, record, bucket, limit_change, token_bucket,
-- fixed_window, sliding_window, algorithms, budget_line, budget_total, budget_plans, budget_entry, frozen_v6_entry,
-- budget_open and this file.
local NOTHING_LEFT, MOVED, LATER = 1, 2, 3
local MAX_OPEN = 16384 -- usage.MaxOpen
local key, share = KEYS[9], readShare(ARGV[5])

-- If the flag is gone, another agent has finished the migration, and this record belongs to a newer lease.
local record = read(key)
if not record or not redis.pcall('GET', KEYS[8]) then return { NOTHING_LEFT } end

local used = 0
if share.algorithm == 'fixed' then
  used = (record.fields.spent or 0) + 0 -- also in an earlier incarnation
elseif record.incarnation == inc and share.algorithm == 'sliding' then
  share.since = 0 -- slots that others may have used are not this region's to report
  used = open(key, share).log.sum
elseif record.incarnation == inc then
  local b = open(key, share)
  used = b.capacity.burst - b.level
end

if used ~= 0 then
  local line = readLine(readOpen, 2)
  -- Retry later if the line has no table yet, since its first answer would drop the cost, or if it is full.
  if line.last == '0' or line.slots >= MAX_OPEN then return { LATER } end
  charge(line, wholeEntryOf(line, ARGV[3], KEYS[11]), add(used, 0), ARGV[4] + 0, 0, 0, 0, now, 0)
  writeOpen(line)
end
delete(key)
call('ZREM', KEYS[10], ARGV[2])
return { MOVED }
