-- Stores marks without amounts, each unless its name has one.
-- KEYS: for each mark the two hashes of its shard.
-- ARGV: the capacity and the life of a hash, as writeMark takes them; then for each mark its name and its value.
-- Reply: for each mark the value that its name has now.
--
-- Names from prepended files: mark_shard.lua (findMark, writeMark).
-- The script is prelude, mark_shard and this file.
local reply = {}
for k = 1, #KEYS, 2 do
  local name, value = ARGV[k + 2], ARGV[k + 3]
  local found, current, last = findMark(k, name)
  if not found then writeMark(k, current, last, name, value, ARGV[1] + 0, ARGV[2]) end
  reply[#reply + 1] = found or value
end
return reply
