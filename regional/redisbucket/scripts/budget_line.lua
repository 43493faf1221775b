-- A line of budgets, for the scripts that follow. budget.Lines is the reference, and doc.go has the
-- layout. A line is four keys in a row in KEYS: its head, two hashes of entries, and its exceptions.
local ENTRY = INTEGER .. ' ' .. INTEGER .. ' ' .. INTEGER .. ' ' .. INTEGER -- net load chosen at
local DATED = ENTRY .. ' ' .. ENTRY -- and made first latest netted, unless made is 0
local CHUNK = 2000 -- so many values are unpacked at once; Lua refuses 8000

-- a + b within the range of amounts.
local function add(a, b)
  local sum = a + b
  return sum > MAX and MAX or sum < -MAX and -MAX or sum
end

local function delete(key) call('PEXPIRE', key, '0') end

-- Runs a command with list[from..to] as its last arguments, and returns the sum of its replies.
local function chunked(command, key, list, from, to)
  local sum = 0
  for i = from, to, CHUNK do sum = sum + call(command, key, unpack(list, i, min(i + CHUNK - 1, to))) end
  return sum
end

local lastText, lastAmount = false, 0 -- what amount has read last: most fields equal the one before

-- The number in a field, 0 if there is no such field.
local function amount(text)
  if not text then return 0 end
  if text == lastText then return lastAmount end
  local n = tonumber(text) or tonumber((string.gsub(text, '^(%d)e', '%1.0e'))) -- the embedded server writes 1e+11, and reads 1.0e+11
  if not (n and n >= 0 and n <= MAX and n % 1 == 0) then error('UNREADABLE') end
  lastText, lastAmount = text, n
  return n
end

-- The id of a batch in a field, as text, because it has 64 bits. '0' is none.
local function id(text)
  if text and not (match(text, '^%d+$') and (#text < 20 or #text == 20 and text <= '18446744073709551615')) then error('UNREADABLE') end
  return text or '0'
end

-- The keys of the open and the sealed entries of the line at KEYS[k].
local function turned(k, turn)
  if turn == '1' then return KEYS[k + 2], KEYS[k + 1] end
  if turn and turn ~= '0' then error('UNREADABLE') end
  return KEYS[k + 1], KEYS[k + 2]
end

-- Whether the line at KEYS[k] has fewer exceptions than its head says, as when Redis has evicted them.
local function lacksExceptions(k, count)
  return count and count ~= '0' and #call('ZRANGE', KEYS[k + 3], '-' .. count, '-' .. count) == 0
end

local function deleteLine(k)
  for i = k, k + 3 do delete(KEYS[i]) end
end

-- Returns read(k, ...), which must write nothing. If that cannot read the line at KEYS[k], the line
-- is deleted, and has lost set: it begins anew, as in an empty Redis.
local function readLine(read, k, ...)
  local ok, line = pcall(read, k, ...)
  if ok then return line end
  local why = type(line) == 'table' and line.err or tostring(line)
  if not match(why, 'UNREADABLE') and not match(why, 'WRONGTYPE') then error(line) end
  deleteLine(k)
  line = read(k, ...)
  line.lost = true
  return line
end

-- Reads the text of an entry into a table that has an empty one. Without a readable text, its time stays false.
local function readEntry(entry, text)
  local net, load, chosen, at, rest = match(text, '^(%-?%d+) (%d+) (%d+) (%d+)(.*)')
  if not net then return end
  local made, first, latest, netted = 0, 0, 0, 0
  if rest ~= '' then made, first, latest, netted = match(rest, '^ (%d+) (%d+) (%d+) (%d+)$') end
  if not made then return end
  net, load, chosen, at = net + 0, load + 0, chosen + 0, at + 0
  made, first, latest, netted = made + 0, first + 0, latest + 0, netted + 0
  if max(-net, net, load, chosen, at, made, first, latest, netted) > MAX then return end
  entry.net, entry.load, entry.chosen, entry.at = net, load, chosen, at
  entry.made, entry.first, entry.latest, entry.netted = made, first, latest, netted
end

-- The load and the time of a sealed entry, nothing if they cannot be read.
local function readLoad(text)
  local load, at = match(text, '^%-?%d+ (%d+) %d+ (%d+)')
  if load and load + 0 <= MAX and at + 0 <= MAX then return load + 0, at + 0 end
end

-- The open entry of a line that has a name. It is read once in a call.
local function entryOf(line, key)
  line.entries = line.entries or {}
  local entry = line.entries[key]
  if entry then return entry end
  entry = { key = key, net = 0, load = 0, chosen = 0, at = false, made = 0, first = 0, latest = 0, netted = 0 }
  local text = call('HGET', line.open, key)
  if text then readEntry(entry, text) end
  line.entries[key] = entry
  return entry
end

-- R5.
local function loadAt(load, at, now, expires)
  if load > 0 and expires > 0 and now - at >= expires then return 0 end
  return load
end

-- Adds to an open entry in memory, and returns by how much its load has changed. chosen, made and latest are as in
-- budget.Entry. For writeOpen, the entries that have changed form a chain that begins at line.changed, and a new entry
-- gets its number.
local function put(line, entry, cost, chosen, made, latest, now, expires)
  if not entry.changed then
    entry.changed = true
    entry.changedBefore = line.changed
    line.changed = entry
  end
  if not entry.at then
    line.count = line.count + 1
    line.places = line.places + floor((#entry.key + 63) / 64)
    entry.number = line.count
    entry.made = made
  end
  if made == 0 or entry.chosen == 0 or latest > 0 and latest >= entry.latest then entry.chosen = chosen end
  if made < entry.made then entry.made = made end
  if entry.made == 0 then
    entry.first, entry.latest = 0, 0
  elseif latest > 0 then
    if entry.first == 0 or latest < entry.first then entry.first = latest end
    if latest > entry.latest then entry.latest = latest end
  end
  local was = loadAt(entry.load, entry.at, now, expires)
  entry.net = add(entry.net, cost)
  entry.load = max(0, add(was, cost))
  entry.at = now
  return entry.load - was
end

-- R2. It is put, but a refund with a time lowers the entry only if its charge has not left yet. The rest goes into an
-- entry of its own, under budget.LateKey.
local function charge(line, entry, cost, chosen, made, latest, now, expires)
  if cost < 0 and made > 0 then
    local netted = 0
    if entry.first > 0 and entry.first <= made then netted = min(-cost, max(0, entry.net)) end
    if cost + netted < 0 then put(line, entryOf(line, entry.key .. '#%t' .. int(made)), cost + netted, 0, made, 0, now, 0) end
    if netted == 0 then return 0 end
    cost = -netted
    entry.netted = max(entry.netted, made)
  end
  return put(line, entry, cost, chosen, made, latest, now, expires)
end

-- The text of an entry.
local function textOf(entry)
  if entry.made == 0 then return format(ENTRY, entry.net, entry.load, entry.chosen, entry.at) end
  return format(DATED, entry.net, entry.load, entry.chosen, entry.at, entry.made, entry.first, entry.latest, entry.netted)
end

-- Writes what charge has changed. No charge may follow.
local function writeOpen(line)
  local entry = line.changed
  while entry do
    local text = textOf(entry)
    if entry.number then
      local count = int(line.count)
      local number = entry.number == line.count and count or int(entry.number)
      local places = line.places == line.count and count or int(line.places)
      call('HSET', line.open, entry.key, text, '#' .. number, entry.key, '#count', count, '#places', places)
    else
      call('HSET', line.open, entry.key, text)
    end
    entry = entry.changedBefore
  end
end
