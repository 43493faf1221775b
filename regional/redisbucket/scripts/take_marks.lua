-- Makes each set of a take count once. Such a set is one request, which is not admitted if its mark is there already.
-- Otherwise the mark is written in the same call as its amounts. This file wraps the functions of budget_take.lua.
--
-- The call is stale in another incarnation, even without buckets: there agents may still be restoring their marks.
-- KEYS: after all others, for each set the two hashes of its mark's shard.
-- ARGV: just before the plan, for each set the name and the value of its mark; then the capacity and the life of a
--   hash, as writeMark takes them; the incarnation; the number of sets.
-- Reply: after the verdicts on a set's budgets, the value of the mark that was there already, or ''.
--
-- Names from prepended files: region.lua or layout.lua (inc), budget_take.lua (judgeBudgets, chargeBudgets) and
-- mark_shard.lua (findMark, writeMark).
do
  local capacity, life, incarnation, sets = unpack(ARGV, #ARGV - 4, #ARGV - 1)
  if inc ~= incarnation then return { 0 } end
  local k, a = #KEYS - 2 * sets + 1, #ARGV - 4 - 2 * sets -- the present set's mark, in KEYS and ARGV
  local judge, charge = judgeBudgets, chargeBudgets
  local found, current, last

  function judgeBudgets(n)
    found, current, last = findMark(k, ARGV[a])
    return judge(found and 0 or n)
  end

  function chargeBudgets(n, reply, r)
    if n > 0 then writeMark(k, current, last, ARGV[a], ARGV[a + 1], capacity + 0, life) end
    r = charge(n, reply, r) + 1
    reply[r] = found or ''
    k, a = k + 2, a + 2
    return r
  end
end
