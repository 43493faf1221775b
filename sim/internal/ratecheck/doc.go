// Package ratecheck audits rate limits. It sees every configuration, and what each region admits and refunds
// under each key. It needs no list of keys, so it audits every limit in every run. It checks these guarantees:
//
//	Bound  All regions together admit no more than one central limiter with the highest limit that the key has had.
//	       A raise adds its difference. While the limit is lower than that, the regions that have heard of it are
//	       also held to the lower number, each from when it has heard.
//	       A rate that is not strict has the bounds in whole.go, and an agent without its store that in memory.go.
//	Worst  Even when exempt from the Bound, no region admits more than its standing share or lease, nor ever
//	       more than the whole limit.
//
// A key is what a store counts: it has the name of its limit, its window, and its reset or generation. Every excuse
// is a tolerance.Tolerance. Nothing here is safe for concurrent use.
package ratecheck
