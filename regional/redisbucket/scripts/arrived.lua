-- A guard for the scripts that charge budgets in a Redis Cluster. They trust a line that the leader has answered in the
-- partition's present incarnation (isUntrusted in budget_line.lua). But a promoted replica keeps the old incarnation
-- until an agent has verified the partition there, so calls are refused until then, as place.lua does for buckets.
--
-- Names from prepended files: prelude.lua (call) and node.lua (node, NOT_ARRIVED).
do
  local arrivedAt = call('HGET', KEYS[1], 'node')
  if arrivedAt and arrivedAt ~= node() then return redis.error_reply(NOT_ARRIVED) end
end
