-- Tracks how much of an open entry was used under other plans than its own, so that a change of plan does not move that
-- usage to the new one. allowance.OtherPlans is the reference implementation.
--
-- The field '#plans <key>' of the hash of entries has "limit:plan:latest usage " for each such plan, or "limit usage "
-- without an id. '#plans' says that there are such fields. The entry keeps the whole sum.
--
-- Names from prepended files: prelude.lua (call, int, MAX) and budget_line.lua (add).

-- Notes a cost under another plan than the entry's, before it is added. added has the fields chosen, plan, net and
-- latest. isNewest says that the entry will get its plan.
local function trackPlans(line, entry, added, isNewest)
  local MAX_OTHER_PLANS, MAX_OPEN_KNOWN = 3, 65536 -- maxOtherPlans in package allowance, and usage.MaxOpenKnown
  local field = '#plans ' .. entry.key
  local parts, ownUsage = {}, max(0, entry.net)
  local function addPart(chosen, plan, net, latest)
    for _, part in ipairs(parts) do
      if part.chosen == chosen and part.plan == plan then
        part.net, part.latest = add(part.net, net), max(part.latest, latest)
        return
      end
    end
    parts[#parts + 1] = { chosen = chosen, plan = plan, net = net, latest = latest }
  end
  local function number(digits) return min(tonumber(digits) or 0, MAX) end
  for chosen, plan, latest, net in gmatch(call('HGET', line.open, field) or '', '(%d+):?(%d*):?(%d*) (%d+) ') do
    addPart(number(chosen), number(plan), number(net), number(latest))
    ownUsage = max(0, ownUsage - net)
  end
  local countBefore = #parts
  addPart(entry.chosen, entry.plan, ownUsage, entry.latest)
  addPart(added.chosen, added.plan, added.net, added.latest)

  local own, others = isNewest and added or entry, {}
  for _, part in ipairs(parts) do
    local isOwnPlan = part.plan == own.plan or part.plan == 0
    if part.net > 0 and not (isOwnPlan and part.chosen <= own.chosen) then others[#others + 1] = part end
  end
  table.sort(others, function(x, y) return x.chosen < y.chosen or x.chosen == y.chosen and x.plan < y.plan end)
  if #others > MAX_OTHER_PLANS then
    local smallest = table.remove(others, 1)
    others[1].net = add(others[1].net, smallest.net)
  end

  local growth = #others - countBefore
  if #others + countBefore == 0 or growth > 0 and line.slots >= MAX_OPEN_KNOWN then return end
  line.slots = max(1, line.slots + growth * ceil(#entry.key / 64))
  local text = ''
  for _, part in ipairs(others) do
    local id = part.plan > 0 and ':' .. int(part.plan) .. ':' .. int(part.latest) or ''
    text = text .. int(part.chosen) .. id .. ' ' .. int(part.net) .. ' '
  end
  call('HSET', line.open, field, text, '#plans', '1', '#places', int(line.slots))
end

-- Gives the other plans of one entry to another, which has none.
local function movePlans(line, fromKey, toKey)
  local text = call('HGET', line.open, '#plans ' .. fromKey)
  if text then call('HSET', line.open, '#plans ' .. toKey, text, '#plans ' .. fromKey, '') end
end
