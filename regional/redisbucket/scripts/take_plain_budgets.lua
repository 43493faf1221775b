-- Serves plain checks that have only budgets: see plain_call.lua. Like take_budgets.lua, it needs neither the
-- incarnation nor the config version.
--
-- Names from prepended files: plain_call.lua (servePlain).
return servePlain(0)
