-- A guard for scripts on a partition (the region's keys in one hash slot) of a Redis Cluster. It refuses a call if the
-- partition has changed nodes and no agent has verified it there yet, since a failover may have lost writes. It also
-- refuses if the partition belongs to another incarnation of the region than the caller expects. The caller passes that
-- incarnation as the last argument, which is removed from ARGV here.
--
-- misplaced gets the state's fields 'node' (where the partition was last verified) and 'of' (the region's incarnation).
-- It returns an error reply, or nothing if the call may proceed. region.lua or here.lua calls it.
--
-- Names from prepended files: prelude.lua (the variable misplaced) and node.lua (node, NOT_ARRIVED).
function misplaced(arrivedAt, of)
  if arrivedAt ~= node() then return redis.error_reply(NOT_ARRIVED) end
  if of ~= table.remove(ARGV) then return redis.error_reply('ELSEWHERE the region has moved on from this partition') end
end
