-- The record of a bucket is one string, so that a decision needs only one GET and one SET:
--
--   level at incarnation|name=value|name=value...
--
-- Most records have no named fields. doc.go lists them. No value contains a |. The short path in
-- take.lua and plain_bucket.lua have fast paths for the commonest.

-- The value of each known field, and the position after it. A later release may add fields of other
-- names without a new layout.
local WHOLE = '^(%-?%d+)()'
local FORMS = {
  prefetched = '^(%d+ %d+)()', lease = '^(%d+ %d+ %d+ %d+ %d+ %d+ %d)()', log = '^(%d+ %d+ %d+ [0-9 ;]*)()',
  limit = '^(%d+ %d+ %d+)()', peak = '^(%d+ %d+ %d+ %-?%d+ %-?%d+)()',
  life = WHOLE, spent = WHOLE, refunded = WHOLE, given = WHOLE,
}

-- read returns a record: level, at, incarnation, and fields, which has the text of each named field.
-- It returns nothing if there is none, and nil and true if the key holds anything else: see unreadable.go.
local function read(key)
  local text = redis.pcall('GET', key)
  if not text then return end
  if text.err then
    if not string.find(text.err, 'WRONGTYPE', 1, true) then error(text) end
    -- Before layout 1 a record was a hash. One of another incarnation than the caller's is void.
    local of = redis.pcall('HGET', key, 'inc')
    if type(of) == 'string' and of ~= ARGV[1] then return end
    return nil, true
  end
  local level, at, incarnation, from = match(text, '^(%-?%d+) (%-?%d+) ([^| ]+)()')
  if not level or #level > 17 or #at > 16 then return nil, true end -- more digits than MAX has
  local fields = {}
  while from <= #text do
    local name, first = match(text, '^|(%a+)=()', from)
    if not name then return nil, true end
    fields[name], from = match(text, FORMS[name] or '^([^|]*)()', first)
    if not from then return nil, true end
  end
  return { level = level + 0, at = at + 0, incarnation = incarnation, fields = fields }
end

-- The states of a lease. Only that of a sliding window can be leaving: see bucket.Record.
local HELD, RELEASED, LEAVING = '0', '1', '2'

-- readLease reads the field lease. session stays a text, like that of the region.
local function readLease(text)
  local session, epoch, rate, per, burst, surrendered, state = match(text, '^(%d+) (%d+) (%d+) (%d+) (%d+) (%d+) (%d)$')
  return { session = session, epoch = epoch + 0, rate = rate + 0, per = per + 0, burst = burst + 0, surrendered = surrendered + 0, state = state }
end

-- write replaces a record, of which head is the part before the fields. The last arguments are the
-- options of SET that say how long it lives. Fields may have any order, but the short path looks for
-- limit, lease and life first.
local function write(key, head, fields, ...)
  local text = head
  if fields.limit then text = text .. '|limit=' .. fields.limit end
  if fields.lease then text = text .. '|lease=' .. fields.lease end
  if fields.life then text = text .. '|life=' .. fields.life end
  for name, value in pairs(fields) do
    if name ~= 'limit' and name ~= 'lease' and name ~= 'life' then text = text .. '|' .. name .. '=' .. value end
  end
  call('SET', key, text, ...)
end
