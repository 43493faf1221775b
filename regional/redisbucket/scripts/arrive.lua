-- Runs before incarnate.lua in a cluster, for a partition that was last on another node. ARGV[9] lists
-- the nodes from which it can only have come with its slot: see cluster_moves.go. Then it goes on.
-- Without that list nothing changes, and the reply has the code 3 in the place of created.
do
  local inc, was, run, repl, owner = unpack(call('HMGET', KEYS[1], 'inc', 'node', 'run', 'repl', 'region'))
  if owner == ARGV[5] and was ~= node() then
    if ARGV[6] ~= '2' and not ARGV[9] then return { inc, 3, '', 0 } end
    for _, id in ipairs({ repl, '*' }) do
      if string.find(ARGV[9] or '', ' ' .. run .. ':' .. id .. ' ', 1, true) then ARGV[6] = '2' end
    end
    call('HSET', KEYS[1], 'node', (node()))
  end
end
