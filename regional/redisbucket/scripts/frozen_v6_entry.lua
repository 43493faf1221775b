-- Frozen: up to cluster version 6, costs have no times, and the text of an entry is "net load chosen at". This file
-- overrides budget_entry.lua for them, as budget's frozen_v6_entry.go does. An entry that gets one loses its times.
do
  local readDated, putDated, textOfDated = readEntry, put, textOf

  function isRefund(cost, made) return cost < 0 and made > 0 end

  function readEntry(entry, text)
    readDated(entry, text)
    if not entry.at then readDated(entry, text .. ' 0 0 0 0') end
  end

  function put(line, entry, cost, chosen, made, latest, now, expires)
    local change = putDated(line, entry, cost, chosen, made, latest, now, expires)
    if made == 0 then entry.chosen = chosen end
    if entry.made == 0 then entry.first, entry.latest = 0, 0 end
    return change
  end

  function textOf(entry)
    if entry.made == 0 then return format(FOUR, entry.net, entry.load, entry.chosen, entry.at) end
    return textOfDated(entry)
  end
end
