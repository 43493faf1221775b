-- Compatibility with cluster versions up to 6, whose behaviour must not change. Their costs have no request time (it is
-- 0), and a stored entry has only four numbers: "net unbooked chosen at". This file wraps functions of budget_entry.lua
-- to read and write that format, as frozen_v6_entry.go does in package usage.
--
-- An entry that gets an undated cost loses its request times and its plan's id, and an undated refund is simply
-- subtracted from it. Entries with only dated costs are not affected.
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: budget_entry.lua (FOUR, and the four
-- local functions that are reassigned here).
do
  local readDated, putDated, textOfDated = readEntry, put, textOf

  function isRefund(cost, requestTime) return cost < 0 and requestTime > 0 end

  function readEntry(entry, text)
    readDated(entry, text)
    if not entry.at then readDated(entry, text .. ' 0 0 0 0') end
  end

  function put(line, entry, cost, chosen, plan, requestTime, latest, now, expires)
    local change = putDated(line, entry, cost, chosen, plan, requestTime, latest, now, expires)
    if requestTime == 0 then entry.chosen = chosen end
    if entry.requestTime == 0 then entry.first, entry.latest, entry.plan = 0, 0, 0 end
    return change
  end

  function textOf(entry)
    if entry.requestTime == 0 then return format(FOUR, entry.net, entry.unbooked, entry.chosen, entry.at) end
    return textOfDated(entry)
  end
end
