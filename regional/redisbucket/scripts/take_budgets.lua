-- The main loop of a take whose requests have budgets but no rate limits. budget_take.lua is the library that checks
-- and charges budgets; this file only calls it for each set of identical requests. With rate limits, take.lua does,
-- which also says which path serves what.
--
-- It needs no session, because allowances do not end with one. It needs no incarnation either: each batch names the one
-- before it, so the leader notices a line that has fallen behind the books, and resyncs it.
-- KEYS: the region's state, then those of budget_take.lua.
-- ARGV: for each set the number of its requests, up to ARGV[lastSet]; then those of budget_take.lua.
-- Reply: {1 for success, 0 where take.lua has the buckets' time, then for each set how many requests are admitted,
--   and the verdicts on its budgets; Redis's time in microseconds}.
--
-- Names from prepended files: budget_take.lua (lastSet, judgeBudgets, chargeBudgets, saveBudgets).
-- The script is prelude, layout, now, [node], [arrived], budget_line, budget_total, budget_plans, budget_entry,
-- frozen_v6_entry, budget_hint, budget_refund, budget_take, [mark_shard], [take_marks] and this file.
local reply, replied = { 1, 0, 0, 0, 0, 0, 0, 0, 0 }, 2 -- preallocated for one budget
for a = 1, lastSet do
  local admitted = judgeBudgets(ARGV[a] + 0)
  reply[replied + 1] = admitted
  replied = chargeBudgets(admitted, reply, replied + 1)
end
saveBudgets(reply, replied)
return reply
