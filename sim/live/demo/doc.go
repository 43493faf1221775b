// Package demo is the program behind `make demo`: one limit, three regions, and demand that moves
// between them and exceeds the limit. Meanwhile there is a flash crowd, the leader is killed, and a
// region dies and recovers. Its traffic moves meanwhile, and twin customers show what strict and local_first then do.
// Beside that, a monthly budget meets a wiped Redis and a typo,
// and an organisation calls language models with several API keys. That one limit is strict. Visitors with
// ever new addresses have a small limit with local_first, and never wait.
//
//	script ──► live.World ──► tallies ──► frame ──► lines
//	                                        └─────► Summary
//
// The figures come from the World's auditor, which sees only admitted requests. The leases come
// from the coordinators and are only displayed.
package demo
