-- Finds out whether a take whose reply was lost has charged budgets, so that the agent can refund them: see
-- abandoned_call.go. A take that charges leaves a receipt, with its call number and how many requests it admitted. If
-- there is none, this script writes 'void' in its place, so that the take does nothing if it still arrives.
-- KEYS: the region's state, the receipt.
-- ARGV: the number of the call, the TTL of a receipt in milliseconds.
-- Reply: {the incarnation, the receipt without the call number or '', intactFor}. intactFor is for how many
--   microseconds the data has been in this incarnation and on this server process, 0 or less if unknown. A missing
--   receipt proves that nothing was charged only if the call is younger than that.
--
-- Names from prepended files: prelude.lua (call, clock, apart) and node.lua (node).
-- The script is prelude, layout, [node] and this file.
local OVERLAP = 60 * 1000000 -- for so long after a failover, other agents may still send calls to the old primary
local incarnation, run, since, resumed, writtenOn =
  unpack(call('HMGET', KEYS[1], 'inc', 'run', 'since', 'resumed', 'node'))
local hasJustMoved = apart and writtenOn ~= node() -- in a cluster, before any agent has noticed
local intactFor = 0
if run and run ~= '' and not hasJustMoved then
  intactFor = clock() - max(tonumber(since) or 0, (tonumber(resumed or 0) or 0) + OVERLAP)
end
local text = redis.pcall('GET', KEYS[2])
local admitted = type(text) == 'string' and match(text, '^' .. ARGV[1] .. ' (.*)$')
if not admitted then call('SET', KEYS[2], 'void', 'PX', ARGV[2]) end
return { incarnation or '', admitted or '', intactFor }
