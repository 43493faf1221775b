-- The record of a bucket is one string, so that a decision needs only one GET and one SET:
--
--   level at incarnation|name=value|name=value...
--
-- Most records have no named fields. doc.go lists them. No value contains a |.

-- The value of each known field, and the position after it. A later release may add fields of other
-- names without a new layout.
local WHOLE = '^(%-?%d+)()'
local FORMS = {
  prefetched = '^(%d+ %d+)()', lease = '^(%d+ %d+ %d+ %d+ %d+ %d+ %d)()', log = '^(%d+ %d+ %d+ [0-9 ;]*)()',
  life = WHOLE, spent = WHOLE, refunded = WHOLE, given = WHOLE,
}

-- read returns the level, time, incarnation and named fields of a record, all as text. It returns
-- nothing if there is no record, and false if the key holds anything else: see unreadable.go.
local function read(key)
  local text = redis.pcall('GET', key)
  if not text then return end
  if text.err then
    if not string.find(text.err, 'WRONGTYPE', 1, true) then error(text) end
    -- Before layout 1 a record was a hash. One of another incarnation than the caller's is void.
    local of = redis.pcall('HGET', key, 'inc')
    if type(of) == 'string' and of ~= ARGV[1] then return end
    return false
  end
  local level, at, incarnation, from = string.match(text, '^(%-?%d+) (%-?%d+) ([^| ]+)()')
  if not level or #level > 17 or #at > 16 then return false end -- more digits than MAX has
  local fields = {}
  while from <= #text do
    local name, first = string.match(text, '^|(%a+)=()', from)
    if not name then return false end
    fields[name], from = string.match(text, FORMS[name] or '^([^|]*)()', first)
    if not from then return false end
  end
  return level, at, incarnation, fields
end

-- write replaces a record. The last arguments are the options of SET that say how long it lives.
local function write(key, level, at, incarnation, fields, ...)
  local text = int(level) .. ' ' .. int(at) .. ' ' .. incarnation
  for name, value in pairs(fields) do text = text .. '|' .. name .. '=' .. value end
  call('SET', key, text, ...)
end
