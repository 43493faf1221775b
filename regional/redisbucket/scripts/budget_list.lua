-- Reads one page of a sealed batch, for budget_seal.lua and budget_page.lua. A hash of entries has index fields '#1',
-- '#2' and so on, whose values are the budget keys. So it can be paged with HMGET, without the permission for HGETALL
-- and without blocking Redis for long.
--
-- Names from prepended files: prelude.lua (call, int).

local fields = {} -- caches the names of index fields, for all lines of a call

-- Returns the keys and the stored entries numbered from..to. The caller asks for at most CHUNK. An entry with other
-- plans (budget_plans.lua) is followed by '|' and their text.
local function list(hash, from, to)
  if from > to then return {}, {} end
  for i = from, to do fields[i] = fields[i] or '#' .. int(i) end
  local keys = call('HMGET', hash, unpack(fields, from, to))
  for i = 1, to - from + 1 do keys[i] = keys[i] or '' end
  local entries = call('HMGET', hash, '#plans', unpack(keys))
  local hasPlans = table.remove(entries, 1)
  if not hasPlans then return keys, entries end
  for i, key in ipairs(keys) do
    local plans = entries[i] and call('HGET', hash, '#plans ' .. key)
    if plans then entries[i] = entries[i] .. '|' .. plans end
  end
  return keys, entries
end
