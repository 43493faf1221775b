-- Records over how many partitions (hash slots) of a Redis Cluster the region is spread, and fails if another number is
-- recorded. Agents that disagreed would count one key in two places. Only agents with a number other than the default
-- of 64 run it. The record is stored as a schema version (layout), so that agents with 64 refuse it as unknown: see
-- cluster_partition_record.go.
-- KEYS: a key that would be a state hash with 64 partitions. If it has an incarnation, it is in use as one.
-- ARGV: the record, as in "12 partitions"
-- Reply: {1}, or an error that names the other number.
--
-- Names from prepended files: prelude.lua (call, refuse).
-- The script is prelude and this file.
local recorded, inc = unpack(call('HMGET', KEYS[1], 'layout', 'inc'))
if inc then return refuse('64 partitions') end
if recorded and recorded ~= ARGV[1] then return refuse(recorded) end
if not recorded then call('HSET', KEYS[1], 'layout', ARGV[1]) end
return { 1 }
