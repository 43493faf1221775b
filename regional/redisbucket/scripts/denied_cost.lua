-- Reads or writes the cost that an agent has denied a key: see enforce.DeniedCosts. A corrupt value counts as missing.
-- KEYS: the denied cost, stored as "cost expiry"
-- ARGV: none to read. Otherwise the cost in micro-tokens, or 0 to remove it, and its life in microseconds
-- Reply: {the cost, the rest of its life}, before any write, or zeros
--
-- Names from prepended files: prelude.lua (call, clock, int).
-- The script is prelude and this file.
local text, now = redis.pcall('GET', KEYS[1]), clock()
local cost, ends = match(type(text) == 'string' and text or '', '^(%d+) (%d+)$')
local left = cost and max(0, ends - now) or 0
if ARGV[1] == '0' then
  call('PEXPIRE', KEYS[1], 0) -- agents have no right to DEL
elseif ARGV[1] then
  local life = max(left, ARGV[2] + 0)
  call('SET', KEYS[1], ARGV[1] .. ' ' .. int(now + life), 'PX', int(floor(life / 1000) + 1))
end
return { left > 0 and cost + 0 or 0, left }
