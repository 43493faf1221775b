-- Shared functions of the scripts that add already incurred usage to a line: budget_flush.lua and budget_move.lua.
-- These check no allowance, so they read less of the line than a take does.
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: prelude.lua (call), budget_line.lua
-- (entryHashes, id, amount, requireLayout), budget_total.lua (totalIn) and budget_entry.lua (entryOf, adoptLogged,
-- charge, hold).

-- Reads the line at KEYS[k]: the ids of its last booked and its sealed batch ('0' for none), the Redis key of its open
-- entries, their count, and how many slots of the line's capacity they use.
local function readOpen(k)
  local openIndex, last, batch, serial = unpack(call('HMGET', KEYS[k], 'turn', 'last', 'sealed', 'serial'))
  local open = entryHashes(k, openIndex)
  local count, slots = unpack(call('HMGET', open, '#count', '#places'))
  return {
    last = id(last), batch = id(batch), open = open, count = amount(count), slots = amount(slots), changed = false,
    k = k, serial = serial,
  }
end

-- Returns the open entry of a key, with its logged usage. hint is the Redis key of its running total.
local function wholeEntryOf(line, key, hint)
  local entry = entryOf(line, key)
  local total = not entry.at and totalIn(redis.pcall('GET', hint), '', line.serial, false)
  if total and total.open > 0 then adoptLogged(entry, total, hint) end
  return entry
end

-- Charges the entries from ARGV[from] on, in memory; the caller stores them with writeOpen. Each has eight arguments:
-- key, net, chosen, plan, requestTime, latest, netted and holdUntil, which budget_entry.lua explains. Their hints are
-- the last KEYS.
local function chargeListed(line, from, now)
  local hint = #KEYS - (#ARGV - from + 1) / 8
  for a = from, #ARGV, 8 do
    hint = hint + 1
    local key, net, chosen, plan, requestTime, latest, netted, holdUntil = unpack(ARGV, a, a + 7)
    if plan ~= '0' or holdUntil ~= '0' then requireLayout(LAYOUT_4) end
    local entry = wholeEntryOf(line, key, KEYS[hint])
    local enter = holdUntil == '0' and charge or hold
    entry.netted = max(entry.netted, netted + 0)
    enter(line, entry, net + 0, chosen + 0, plan + 0, requestTime + 0, latest + 0, now, 0, holdUntil + 0)
  end
end
