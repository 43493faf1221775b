-- Shared functions of the scripts that add already incurred usage to a line: budget_flush.lua and budget_move.lua.
-- These check no allowance, so they read less of the line than a take does.
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: prelude.lua (call), budget_line.lua
-- (entryHashes, id, amount), budget_total.lua (totalIn) and budget_entry.lua (entryOf, adoptLogged, charge).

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

-- Charges the entries from ARGV[from] on, in memory; the caller stores them with writeOpen. Each has six arguments:
-- key, net, chosen, requestTime, latest and netted, which budget_entry.lua explains. Their hints are the last KEYS.
local function chargeListed(line, from, now)
  local hint = #KEYS - (#ARGV - from + 1) / 6
  for a = from, #ARGV, 6 do
    hint = hint + 1
    local entry = wholeEntryOf(line, ARGV[a], KEYS[hint])
    charge(line, entry, ARGV[a + 1] + 0, ARGV[a + 2] + 0, ARGV[a + 3] + 0, ARGV[a + 4] + 0, now, 0)
    entry.netted = max(entry.netted, ARGV[a + 5] + 0)
  end
end
