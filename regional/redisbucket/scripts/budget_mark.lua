-- Reads or sets the mark that says whether the records of leases may hold usage of budgets.
-- KEYS: state, mark.
-- ARGV: nothing to read it; 0 to remove it; or 1 to set it, and the configuration that the caller has.
-- Reply: {1 if it is set, else 0}.
if ARGV[1] == '0' then
  call('PEXPIRE', KEYS[2], '0')
elseif ARGV[1] == '1' and call('HGET', KEYS[1], 'cfg') == ARGV[2] then -- a newer one may have budgets
  call('SET', KEYS[2], '1')
end
return { redis.pcall('GET', KEYS[2]) and 1 or 0 }
