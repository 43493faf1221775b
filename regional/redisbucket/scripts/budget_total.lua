-- Shared functions for running totals and the charge log, which budget_log.go explains. A running total is stored in
-- the place of a key's hint, and adds the key's logged usage to it:
--
--   era                             the line's era, in which alone the hint is valid
--   serial                          the serial number of the line's open batch at the last write
--   used, lasts, falls, at, terms   the hint, as in budget_hint.lua; terms is all that follows at
--   open, openAt                    the usage logged in that batch, and when it last changed
--   chosen, first, latest           the plan and the request times of that usage, as in an entry (budget_entry.lua)
--   sealed, sealedAt                the usage logged in the batch before it, if that was not booked yet
--   plan                            the id of the plan whose limit chosen is; it is left out if it is 0
--
-- Both formats are binary, because Lua is slow at formatting and parsing numbers. Amounts are micro-tokens, and times
-- microseconds. Names from prepended files: prelude.lua (call, MAX).
local TOTAL_MARKER = 1 -- the first byte of a running total; that of a hint is a digit
local TOTAL = '<Bsdddddsddddddd' -- the marker, and the fields above
local TOTAL_OF_PLAN = '<Bsdddddsdddddddd'
local LOG_PLAN, LOG_ITEM = '<dd', '<dddddddsI4c0' -- see logItem in budget_log.go

-- Returns the fields of a running total from used on, as they are now. No round visits a total to say that its usage is
-- sealed or booked: the next reader sees that from the line's serial number. value may also be a hint, or false. It
-- raises an error for a corrupt total.
local function readTotal(value, era, serial, hasSealedBatch)
  if not value or string.byte(value) ~= TOTAL_MARKER then
    local hintEra, used, lasts, falls, at, terms = match(value or '', '^(%d+) (%d+) (%d+) (%d+) (%d+)([%d h]*)$')
    if hintEra ~= era then used, lasts, falls, at, terms = 0, 0, 0, 0, '' end
    return used + 0, lasts + 0, falls + 0, at + 0, terms, 0, 0, 0, 0, 0, 0, 0, 0
  end
  local _, writtenEra, writtenSerial, used, lasts, falls, at, terms, open, openAt, chosen, first, latest,
    sealed, sealedAt, planAt = struct.unpack(TOTAL, value)
  local plan = planAt <= #value and struct.unpack('<d', value, planAt) or 0
  local batchesSince = serial - writtenSerial
  if batchesSince ~= 0 then
    used = used + sealed
    sealed, sealedAt = open, openAt
    open = 0
  end
  local isSealedUnbooked = hasSealedBatch and (batchesSince == 0 or batchesSince == 1)
  if not isSealedUnbooked then
    used = used + sealed
    sealed = 0
  end
  if used > MAX then used = MAX end
  if writtenEra ~= era then lasts, terms = 0, '' end
  return used, lasts, falls, at, terms, open, openAt, chosen, first, latest, sealed, sealedAt, plan
end

-- Returns the running total in the value of a hint's key as a table, or nothing if the value has another form.
local function totalIn(value, era, serial, hasSealedBatch)
  if type(value) ~= 'string' or string.byte(value) ~= TOTAL_MARKER then return end
  local isReadable, used, lasts, falls, at, terms, open, openAt, chosen, first, latest, sealed, sealedAt, plan =
    pcall(readTotal, value, era, tonumber(serial) or 0, hasSealedBatch)
  return isReadable and {
    used = used, lasts = lasts, falls = falls, at = at, terms = terms, plan = plan,
    open = open, openAt = openAt, chosen = chosen, first = first, latest = latest, sealed = sealed, sealedAt = sealedAt,
  }
end

-- Appends an item to a charge log, and returns the log's length. It also works for a user without the right to APPEND,
-- who may have to retract what another has logged. A key of the wrong type becomes a log that cannot be read.
local function appendToLog(log, item)
  local length = redis.pcall('APPEND', log, item)
  if type(length) == 'number' then return length end
  local earlier = redis.pcall('GET', log) or ''
  local text = type(earlier) == 'string' and earlier .. item or 'unreadable'
  call('SET', log, text)
  return #text
end

-- Takes some usage of a key out of a charge log, and withdraws the prediction of its next hint. An item names its key
-- by the Redis key of the hint.
local function retract(log, hint, usage)
  appendToLog(log, struct.pack(LOG_ITEM, -usage, 0, 0, 0, 0, 0, 0, '', #hint, hint))
end
