-- Serves plain checks that have rate limits and budgets: see plain_call.lua.
--
-- Names from prepended files: region.lua (config, high) and plain_call.lua (servePlain).
if config ~= ARGV[2] then return { 0 } end
return servePlain(high)
