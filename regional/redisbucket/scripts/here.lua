-- Runs before operations on a partition of a cluster (scripts.go). The partition's state counts only on the
-- node on which it has arrived, and in the incarnation of the region that the caller knows. The caller
-- adds that incarnation as the last argument; it is removed for the operation.
do
  local here = redis.call('HMGET', KEYS[1], 'node', 'of')
  if here[1] ~= node() then return redis.error_reply('ELSEWHERE the partition has not arrived') end -- see cluster_moves.go
  if here[2] ~= table.remove(ARGV) then return redis.error_reply('ELSEWHERE the region has moved on from this partition') end
end
