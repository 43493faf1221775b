-- The keys and the entries with the numbers from..to in a hash of entries, at most CHUNK of them.
local function list(hash, from, to)
  if from > to then return {}, {} end
  local fields = {}
  for i = from, to do fields[i - from + 1] = '#' .. int(i) end
  local keys = call('HMGET', hash, unpack(fields))
  for i = 1, #fields do keys[i] = keys[i] or '' end
  return keys, call('HMGET', hash, unpack(keys))
end
