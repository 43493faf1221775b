-- Shared head of every script. All amounts are whole micro-tokens and
-- microseconds below 2^53, so doubles hold them exactly.
--
-- A script is several files in a row (scripts.go), and each sees the locals of those before it. The last one lists them
-- at its top. Brackets mark the files that only some variants have, as for a Redis Cluster or for calls with budgets.
local floor, ceil, min, max = math.floor, math.ceil, math.min, math.max
local format, match, gmatch = string.format, string.match, string.gmatch
local call = redis.call
local MAX = 9007199254740991
local apart = false -- whether the keys of a request may be on different servers: see node.lua
local node, misplaced -- functions in a cluster, and otherwise nil: see node.lua and place.lua

-- The layouts that these scripts read and write, and their answer to data of another one: see layout.go.
local LAYOUT, LAYOUT_2, LAYOUT_3, LAYOUT_4, LAYOUT_5 = '1', '2', '3', '4', '5'
local function refuse(layout) return redis.error_reply('LAYOUT ' .. layout) end

-- Where a line of budgets has its charge log and its view among its keys, and how many it has: see budget_line.lua.
local LOG, VIEW, LINE_KEYS = 4, 5, 6

-- The only clock. Read it once in each script: it goes on while the script runs.
local function clock()
  local t = redis.call('TIME')
  return t[1] * 1000000 + t[2]
end

-- If the clock is further behind what the region has seen, it is wrong, or it was before.
local BEHIND = 1000000 -- bucket.MaxBehind

-- Writes an integer without exponent or fraction. %d is faster, but has only 32 bits in a 32-bit Redis.
local INTEGER = format('%d', MAX) == '9007199254740991' and '%d' or '%.0f'
local function int(x) return format(INTEGER, x) end
