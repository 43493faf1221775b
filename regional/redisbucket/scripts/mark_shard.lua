-- Shared functions for the idempotency records (marks) of settlements: see package settle. To bound memory, a shard of
-- marks has two hashes. Marks go into one until it is full; then the other is emptied and takes over, which forgets the
-- oldest marks. The field '#' of a hash is the sequence number of its last mark, so the hash with the higher one is
-- current.
--
-- Names from prepended files: prelude.lua (call, int).

-- Looks for a mark in the shard at KEYS[k] and KEYS[k + 1], and returns its value. If there is none, it returns false,
-- and for writeMark which hash is current (0 or 1) and its sequence number.
local function findMark(k, name)
  local current, last = 0, 0
  for i = 0, 1 do
    local have = call('HMGET', KEYS[k + i], name, '#')
    if have[1] then return have[1] end
    local n = have[2] and tonumber(have[2]) or 0
    if n > last then current, last = i, n end
  end
  return false, current, last
end

-- Stores a mark that findMark has not found. A hash takes capacity marks, and expires life ms after its last.
local function writeMark(k, current, last, name, value, capacity, life)
  if last > 0 and last % capacity == 0 then
    current = 1 - current
    call('PEXPIRE', KEYS[k + current], 0) -- agents have no right to DEL
  end
  call('HSET', KEYS[k + current], name, value, '#', int(last + 1))
  call('PEXPIRE', KEYS[k + current], life)
end
