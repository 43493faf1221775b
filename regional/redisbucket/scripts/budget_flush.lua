-- Adds the usage and refunds that an agent has kept in memory during an outage to a line, with their write ID.
--
-- The line's position, the id of its latest batch, is a fencing token: nothing is written unless it is the expected
-- one. Otherwise a delayed call could run after the books have charged the agent's copy, and bill the usage twice.
-- KEYS: the region's state, the six keys of the line, the hint of each entry.
-- ARGV: the expected position, the field and the number of the write ID, then the entries as chargeListed reads them.
-- Reply: {the line's position, or '0' if it has no table that it trusts; 1 if the line was corrupt and reset}.
--
-- Names from prepended files: prelude.lua (clock), budget_line.lua (readLine, isUntrusted), budget_entry.lua
-- (writeOpen, storeWriteIDs) and budget_open.lua (readOpen, chargeListed).
-- The script is prelude, layout, [node], [arrived], budget_line, budget_total, budget_plans, budget_entry,
-- frozen_v6_entry, budget_open and this file.
local expected, field, number = ARGV[1], ARGV[2], ARGV[3]
local line = readLine(readOpen, 2)
if line.last == '0' or isUntrusted(call('HGET', KEYS[2], 'answered')) then return { '0', line.lost and 1 or 0 } end
local position = line.batch ~= '0' and line.batch or line.last
if position == expected then
  chargeListed(line, 4, clock())
  writeOpen(line)
  storeWriteIDs(line, field, number)
end
return { position, 0 }
