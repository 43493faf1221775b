-- Says what became of a call whose answer was lost, and sees to it that the call is not executed later: see stray.go.
-- KEYS: state, the receipt.
-- ARGV: the number of the call, the lifetime of a receipt in milliseconds.
-- Reply: {the incarnation, the receipt without that number or ''}.
local incarnation = call('HGET', KEYS[1], 'inc') or ''
local text = redis.pcall('GET', KEYS[2])
local admitted = type(text) == 'string' and match(text, '^' .. ARGV[1] .. ' (.*)$')
if not admitted then call('SET', KEYS[2], 'void', 'PX', ARGV[2]) end
return { incarnation, admitted or '' }
