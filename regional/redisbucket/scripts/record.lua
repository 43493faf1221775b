-- The record of a bucket is one string, so that a decision needs only one GET and one SET:
--
--   level at incarnation|name=value|name=value...
--
-- Most records have no named fields. doc.go lists them. No value contains a |.

-- read returns the level, time, incarnation and named fields of a record, all as text. It returns
-- nothing if there is no record.
local function read(key)
  local text = call('GET', key)
  if not text then return end
  local level, at, incarnation, from = string.match(text, '^(%S+) (%S+) ([^|]*)()')
  local fields = {}
  while from <= #text do
    local name, first = string.match(text, '^|(%a+)=()', from)
    from = string.find(text, '|', first, true) or #text + 1
    fields[name] = string.sub(text, first, from - 1)
  end
  return level, at, incarnation, fields
end

-- write replaces a record. The last arguments are the options of SET that say how long it lives.
local function write(key, level, at, incarnation, fields, ...)
  local text = int(level) .. ' ' .. int(at) .. ' ' .. incarnation
  for name, value in pairs(fields) do text = text .. '|' .. name .. '=' .. value end
  call('SET', key, text, ...)
end
