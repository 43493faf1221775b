-- Reads, sets or clears the flag of a one-time migration (budget_carry_over.go). While it is set, bucket records from
-- before the upgrade to budgets may hold usage that agents must move into the lines. It is unrelated to usage.Mark.
-- KEYS: the region's state, the flag.
-- ARGV: nothing to read it; 0 to clear it; or 1 and a configuration version, to set it if that version is still active.
-- Reply: {1 if it is set, else 0}.
--
-- Names from prepended files: prelude.lua (call).
-- The script is prelude, layout and this file.
if ARGV[1] == '0' then
  call('PEXPIRE', KEYS[2], '0')
elseif ARGV[1] == '1' and call('HGET', KEYS[1], 'cfg') == ARGV[2] then -- a newer one may have budgets
  call('SET', KEYS[2], '1')
end
return { redis.pcall('GET', KEYS[2]) and 1 or 0 }
