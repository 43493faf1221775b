-- Serves plain checks that have only budgets: see plain_call.lua. Like take_budgets.lua, it needs neither the
-- incarnation nor the config version. take.lua says which path serves what.
--
-- Names from prepended files: plain_call.lua (servePlain).
-- The script is prelude, layout, now, [node], [arrived], budget_total, plain_call, plain_view, plain_budget and this
-- file.
return servePlain(0)
