-- Runs first in a cluster. node returns the id of this node, or '' and the reason if the server keeps it to itself.
apart = true
local function node()
  local id = redis.pcall('CLUSTER', 'MYID')
  if type(id) == 'string' then return id end
  return '', id.err
end
