-- Tracks how much of an open entry was used under larger plans than its own, so that a downgrade does not make the
-- customer's balance pay for that usage. budget.LargerPlans is the reference implementation.
--
-- The field '#plans <key>' of the hash of entries has "limit usage " for each such plan, and '#plans' says that there
-- are such fields. The entry keeps the whole sum, so an older agent that ignores them still reports all usage.
--
-- Names from prepended files: prelude.lua (call, int, MAX) and budget_line.lua (add).

-- Notes a cost under another plan than the entry's, before it is added. chosen is the entry's plan afterwards.
local function trackPlans(line, entry, cost, costPlan, chosen)
  local MAX_LARGER_PLANS, MAX_OPEN_KNOWN = 3, 65536 -- as in package budget
  local field = '#plans ' .. entry.key
  local usage, countBefore, ownUsage = {}, 0, max(0, entry.net) -- usage is keyed by the limit's digits
  for limit, used in gmatch(call('HGET', line.open, field) or '', '(%d+) (%d+) ') do
    usage[int(min(limit + 0, MAX))] = min(used + 0, MAX)
    ownUsage = max(0, ownUsage - used)
    countBefore = countBefore + 1
  end
  local function addUsage(limit, more) usage[int(limit)] = add(usage[int(limit)] or 0, more) end
  addUsage(entry.chosen, ownUsage)
  addUsage(costPlan, cost)

  local limits = {}
  for limit, used in pairs(usage) do
    if limit + 0 > chosen and used > 0 then limits[#limits + 1] = limit + 0 end
  end
  table.sort(limits)
  if #limits > MAX_LARGER_PLANS then
    local smallest = table.remove(limits, 1)
    addUsage(limits[1], usage[int(smallest)])
  end

  local growth = #limits - countBefore
  if #limits + countBefore == 0 or growth > 0 and line.slots >= MAX_OPEN_KNOWN then return end
  line.slots = max(1, line.slots + growth * ceil(#entry.key / 64))
  local text = ''
  for _, limit in ipairs(limits) do text = text .. int(limit) .. ' ' .. int(usage[int(limit)]) .. ' ' end
  call('HSET', line.open, field, text, '#plans', '1', '#places', int(line.slots))
end
