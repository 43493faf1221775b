// Package activity remembers what the regions have admitted and denied in the last two minutes. It is for
// people: the console and `quoratectl top` show it.
//
// The leader feeds it with the reports and bookings that agents send anyway, and with their heavy hitters. Nothing
// depends on it, and no request waits for it. It is not replicated: a new leader begins without it.
//
// Memory is bounded, however many keys there are: a Log keeps the keys that are used most, denied most, or
// nearest to their limits, and the keys that somebody looks at. For any other key a report costs one look
// into a map.
package activity
