-- Checks the place of a partition (place.lua) for the scripts without region.lua, which needs no call of its own for that.
do
  local refusal = misplaced(unpack(call('HMGET', KEYS[1], 'node', 'of')))
  if refusal then return refusal end
end
