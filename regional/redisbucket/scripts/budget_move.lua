-- Deletes a record of the leases, and adds what it has used to a line as a late cost.
-- KEYS: state, the four keys of the line, the mark of budget_mark.lua, the record, the leased keys.
-- ARGV: incarnation, the key of the record, that of the budget, the chosen limit, the standing share.
-- Reply: {code}; 1 nothing is left to move, 2 moved, 3 the line cannot take it yet, 0 other incarnation.
local NOTHING_LEFT, MOVED, LATER = 1, 2, 3
local MAX_OPEN = 16384 -- as in package budget
local key, share = KEYS[7], readShare(ARGV[5])

-- Without the mark another agent has finished, and the record is of a later assignment.
local record = read(key)
if not record or not redis.pcall('GET', KEYS[6]) then return { NOTHING_LEFT } end

local used = 0
if share.algorithm == 'fixed' then
  used = (record.fields.spent or 0) + 0 -- also in an earlier incarnation
elseif record.incarnation == inc and share.algorithm == 'sliding' then
  share.since = 0 -- slots that others may have used are not this region's to report
  used = open(key, share).log.sum
elseif record.incarnation == inc then
  local b = open(key, share)
  used = b.capacity.burst - b.level
end

if used ~= 0 then
  local line = readLine(readOpen, 2)
  -- The first answer of a line would drop the cost, and a batch must fit into a message.
  if line.last == '0' or line.places >= MAX_OPEN then return { LATER } end
  charge(line, entryOf(line, ARGV[3]), add(used, 0), ARGV[4] + 0, 0, 0, now, 0)
  writeOpen(line)
end
delete(key)
call('ZREM', KEYS[8], ARGV[2])
return { MOVED }
