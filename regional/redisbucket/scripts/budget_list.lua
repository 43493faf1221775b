local fields = {} -- the field of each number, for all lines of a call

-- The keys and the entries with the numbers from..to in a hash of entries, at most CHUNK of them.
local function list(hash, from, to)
  if from > to then return {}, {} end
  for i = from, to do fields[i] = fields[i] or '#' .. int(i) end
  local keys = call('HMGET', hash, unpack(fields, from, to))
  for i = 1, to - from + 1 do keys[i] = keys[i] or '' end
  return keys, call('HMGET', hash, unpack(keys))
end
