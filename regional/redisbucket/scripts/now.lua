-- Takes the place of region.lua for a script that needs only the time.
local now = clock()
