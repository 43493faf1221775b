-- Reads the line at KEYS[k] for late costs.
local function readOpen(k)
  local turn, last = unpack(call('HMGET', KEYS[k], 'turn', 'last'))
  local open = turned(k, turn)
  local count, places = unpack(call('HMGET', open, '#count', '#places'))
  return { last = id(last), open = open, count = amount(count), places = amount(places), changed = false, entries = {} }
end

-- Adds a late cost, without any bound. writeOpen stores it.
local function late(line, key, cost, chosen, now)
  if not line.entries[key] then
    local net, load, at = readEntry(call('HGET', line.open, key))
    line.entries[key] = { key = key, net = net, load = load, at = at }
  end
  charge(line, line.entries[key], cost, chosen, now, 0)
end
