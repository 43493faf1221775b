-- Serves plain checks that have rate limits and budgets: see plain_call.lua. take.lua says which path serves what.
--
-- Names from prepended files: region.lua (config, high) and plain_call.lua (servePlain).
-- The script is prelude, [node], [place], region, refill, budget_total, plain_call, plain_view, plain_budget,
-- plain_bucket and this file.
if config ~= ARGV[2] then return { 0 } end
return servePlain(high)
