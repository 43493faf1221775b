-- Runs before operations on a partition of a cluster (scripts.go). The partition's state counts only on the
-- node on which it has arrived, and in the incarnation of the region that the caller knows. The caller
-- adds that incarnation as the last argument; it is removed for the operation.
--
-- misplaced takes the fields node and of from the state, and returns the reply that refuses the call, if any.
-- region.lua calls it, or else here.lua.
function misplaced(arrivedAt, of)
  if arrivedAt ~= node() then return redis.error_reply('ELSEWHERE the partition has not arrived') end -- see cluster_moves.go
  if of ~= table.remove(ARGV) then return redis.error_reply('ELSEWHERE the region has moved on from this partition') end
end
