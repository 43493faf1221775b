-- Serves sets that have only budgets. They need nothing of the region but its layout.
-- KEYS: state, then those of budget_take.lua.
-- ARGV: for each set the number of its requests, then those of budget_take.lua.
-- Reply: {1, 0, then for each set how many requests are admitted, and the verdicts on its budgets; the time}.
local reply, replied = { 1, 0, 0, 0, 0, 0, 0, 0, 0 }, 2 -- with room for one budget
for a = 1, lastSet do
  local admitted = judgeBudgets(ARGV[a] + 0)
  reply[replied + 1] = admitted
  replied = chargeBudgets(admitted, reply, replied + 1)
end
saveBudgets(reply, replied)
return reply
