-- Applies the answer to the sealed batch of a line (R4), and ignores any other.
-- KEYS: state, the four keys of the line, the hints.
-- ARGV: what the first line names; then field and tokens of each default, tokens and key of each
--   exception, the key of each exception that ends; then for each hint "used lasts next", what
--   follows its time, and its lifetime in milliseconds, 0 to delete it.
-- Reply: {1 if the line was lost, else 0}.
local to, last, defaults, exceptions, ending = unpack(ARGV, 1, 5)

local function read(k)
  local turn, batch, era, count = unpack(call('HMGET', KEYS[k], 'turn', 'sealed', 'era', 'exceptions'))
  local _, sealed = turned(k, turn)
  call('ZRANGE', KEYS[k + 3], '0', '0') -- a key of another type must not stop the writes halfway
  return { batch = id(batch), era = id(era), exceptions = amount(count), sealed = sealed }
end

local head, line = KEYS[2], readLine(read, 2)
if line.batch == '0' or line.batch ~= to then return { line.lost and 1 or 0 } end
if last ~= to then
  -- A break. Nothing lists the hints, so a new era ends them.
  for i = 2, 5 do delete(KEYS[i]) end
  line.era, line.exceptions = to, 0
  call('HSET', head, 'broke', last, 'era', to)
end
delete(line.sealed)

local a = 6
local function rest(command, key, words)
  a = a + words
  return chunked(command, key, ARGV, a - words, a - 1)
end
rest('HSET', head, 2 * defaults)
local added = rest('ZADD', KEYS[5], 2 * exceptions)
local removed = rest('ZREM', KEYS[5], ending + 0)
call('HSET', head, 'last', last, 'sealed', '0', 'exceptions', int(max(0, line.exceptions + added - removed)))

local era, at = line.era .. ' ', ' ' .. int(clock())
for i = 6, #KEYS do
  if ARGV[a + 2] == '0' then delete(KEYS[i]) else call('SET', KEYS[i], era .. ARGV[a] .. at .. ARGV[a + 1], 'PX', ARGV[a + 2]) end
  a = a + 3
end
return { 0 }
