-- Deletes the hints that a line has left behind in earlier eras: see budget_leftovers.go.
-- KEYS: the region's state, the six keys of the line, and the hints to examine.
-- ARGV: nothing, or the era in which all the line's hints have been examined.
-- Reply: {the line's era if it may have such hints, else '0'}.
--
-- Names from prepended files: prelude.lua (call, match, LINE_KEYS), budget_line.lua (delete) and budget_total.lua
-- (TOTAL, totalIn).
-- The script is prelude, layout, budget_line, budget_total and this file.
local era, serial, batch, leftovers = unpack(call('HMGET', KEYS[2], 'era', 'serial', 'sealed', 'leftovers'))
if not era or leftovers ~= '1' then return { '0' } end

-- A running total with unbooked usage stays. The answer to that usage replaces it.
local function isLeftover(value)
  if type(value) ~= 'string' then return false end
  local total = totalIn(value, era, serial, batch ~= '0')
  if not total then return match(value, '^%d+') ~= era end
  local _, writtenEra = struct.unpack(TOTAL, value)
  return writtenEra ~= era and total.open == 0 and total.sealed == 0
end

for k = 2 + LINE_KEYS, #KEYS do
  if isLeftover(redis.pcall('GET', KEYS[k])) then delete(KEYS[k]) end
end
if ARGV[1] ~= era then return { era } end
call('HSET', KEYS[2], 'leftovers', '0')
return { '0' }
