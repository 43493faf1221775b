-- Reads enough of the line at KEYS[k] to add to its open entries.
local function readOpen(k)
  local turn, last = unpack(call('HMGET', KEYS[k], 'turn', 'last'))
  local open = turned(k, turn)
  local count, places = unpack(call('HMGET', open, '#count', '#places'))
  return { last = id(last), open = open, count = amount(count), places = amount(places), changed = false }
end
