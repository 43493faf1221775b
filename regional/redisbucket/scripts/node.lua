-- Prepended to scripts in a Redis Cluster. apart tells the later files that a request's keys may be on different
-- servers. node returns this node's id, by which scripts notice that their data has come from another node, in a
-- failover or a slot migration. If the server refuses CLUSTER MYID, it returns '' and the error.
--
-- Names from prepended files: prelude.lua (the variables apart and node).
apart = true
local NOT_ARRIVED = 'ELSEWHERE the partition has not arrived' -- see cluster_moves.go
function node()
  local id = redis.pcall('CLUSTER', 'MYID')
  if type(id) == 'string' then return id end
  return '', id.err
end
