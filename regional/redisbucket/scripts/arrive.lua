-- Runs before incarnate.lua in a cluster. If a new incarnation begins in a partition, the partition
-- belongs to no incarnation of the region until seal.lua.
do
  local was, node = redis.call('HMGET', KEYS[1], 'run', 'repl', 'hwm', 'region'), redis.call('CLUSTER', 'MYID')
  local keeps = ARGV[6]
  if not was[4] or keeps ~= '2' and (was[1] ~= ARGV[2] or was[2] ~= ARGV[3] and keeps ~= '1') or was[3] - clock() > BEHIND then
    redis.call('HSET', KEYS[1], 'node', node, 'of', '')
  else
    redis.call('HSET', KEYS[1], 'node', node) -- another one only if the data are durable
  end
end
