-- Takes the place of budget_take.lua in a call without budgets.
local lastSet = #ARGV
local judgeBudgets, chargeBudgets, saveBudgets = false, false, false
