// Package budget counts and enforces limits with a period of a day or more. It has the coordinators' side: the
// books and their planner. The agent's side is regional/core/allowance, and coordinator/quota/usage has their messages.
// All three are for quorate's own use, and pure: time and randomness are passed in, and they start no goroutine.
// VOCABULARY.md defines the terms.
//
// It works like flow control in TCP. A region may spend a little more of a key than the coordinators have booked: its
// allowance. It reports what it has spent. The coordinators book that, run the limit's algorithm, and renew the
// allowance. A limit is only a number to compare with, so an edit, a new region or a lost Redis cannot destroy tokens.
//
//	request ─► Store (Lines, or Redis)                 Planner ─► Command ─► log ─► Books
//	             │ verdicts    ▲ Seal, Apply              ▲                           │
//	             └─────────► Reporter ──── Request ───────┘                           │
//	                           ▲                                                      │
//	                           └────────── Response: for each Batch an Answer ────────┘
//
// Keys are hashed into 64 shards. A line is one shard of one region, and lines are independent. A line's table has a
// default allowance for each class of keys (a limit of a rule), and per-key allowances that override it. A round is a
// batch and its answer.
//
// # Rules
//
// In the region (lines.go of package allowance, and the scripts of package redisbucket):
//
//	R1 Admit   if the unbooked usage (the open and the sealed entry) and the cost fit the allowance. An empty store
//	           has no allowance, and neither has one that may have lost writes (lines_restart.go).
//	R2 Late    costs and refunds are added without a check. Unbooked usage stops at 0, so a refund frees nothing
//	           before it is booked. A refund whose charge is not in the open entry gets an entry of its own.
//	R3 Seal    all open entries into a batch with a random id, if there is no sealed one. It never changes, and any
//	           agent sends it until it is answered.
//	R4 Apply   only an answer to the sealed batch. If the books have another batch as the last one, that is a break:
//	           the open entries go, too, because they may be booked already.
//	R5 Expire  An entry that has not changed for a whole window stops counting in R1. It is still booked.
//
// In the books (books.go, booking.go). Every answer comes from a committed entry.
//
//	R6 Book    a batch if it follows the line's last one, or one that the books have lost (numbering.go). A table
//	           changes only then.
//	R7 Cap     A region holds the larger of its allowances now and before its last batch. A new allowance is at most
//	           what is left of the limit, less what the other regions hold, and less what any region holds under
//	           another name of the budget (rename_reserve.go).
//	R8 Check   R7 for the keys of the batch, for those that the planner names, for those whose allowances exceed what is
//	           left (overgranted.go), and for all accounts of the shard when a default grows. A key with too little
//	           left for the default gets a per-key allowance, and so does one with a rule of its own (lone_keys.go).
//	R9 Begin   a line with an empty table and a last batch that no region has. Delete an account only if a new one
//	           would be the same. A region that was removed by force goes on after its last batch (removed_region.go).
//	           Every line deletes the hint of a key that has lost its account or its record (retired.go).
//	R10 Time   is the leader's wall clock from the log, and never goes back. An algorithm only says what is left.
//	R11 Write ID A write with a write ID counts once, even if Redis loses it (message_write_id.go). The books ignore an
//	           agent's copy of it if they have seen the write ID. Otherwise they park the copy (write_ids.go), and it is
//	           charged only if neither of the line's next two batches brings the write ID (planner_write_ids.go).
//
// What is admitted in a span is booked in that span, or is unbooked at its end. The unbooked part is at most what the
// regions hold, which never exceeds what is left. A recall needs no message of its own: the next batch confirms the
// smaller allowance, and brings all that was spent under the larger one.
//
// # Local-first budgets
//
// A request for a local-first budget passes if it fits what the customer has left as far as the region knows: the limit
// of its plan and the balance, less the hint and the unbooked usage, plus the region's refunds (lines_refund.go). So
// several regions can admit the same remainder. This needs a Mark, by which the leader says that the line's hints are
// complete (planner_mark.go). Without one, only the allowance counts, as far as other regions have not spent it
// (planner_overdrawn.go). Without the store, each agent decides from its cache (reporter_fallback.go), and keeps to its
// part for a moment after that (reporter_recovery.go). The books book both kinds alike. A store may derive the hints of
// its own charges, and skip the leader's (Prediction).
//
// # Invoices
//
// A customer's record changes only what is left: it has a limit, an anchor for the periods, and a balance. The
// books keep these rules:
//
//	V1 Tile    An account's next period begins where the last one ends. A new calendar moves only that end.
//	V2 Bill    Each charge is in exactly one period, whatever becomes of its rule or record.
//	V3 Close   A closed period never changes. A refund for it is a correction, which frees no quota.
//	V4 Fund    A balance is top-ups, less what it has paid, plus what came back. An id counts once.
//	V5 Keep    An edit that renames a budget moves its accounts (rename.go). Others are kept, and counted as stranded.
//	           A closed period keeps its name, and stays until it can have been invoiced (account_retention.go).
//	V6 Notify  An event happens once. Its deduplication key follows from key, period and type (account_event.go).
//	           A threshold waits for the plan to be known, and for a meter's final costs (final_meters.go).
//	V7 Erase   An erased key gets no account from what a region has spent before it knew of that (erasure.go).
//	V8 Date    An entry says when it was made, and under which plan (entry.go). A refund lowers only charges made by
//	           its time, and waits for them if need be. The newest request chooses the plan, unless a command
//	           overrules it (account_plan_change.go), and an edit of that plan reaches the account (plans.go).
//	V9 Cover   Late usage of a fixed window first uses what its own periods had left (account_late.go). So does a
//	           call that outlasts its plan (account_outlasting.go).
//	V10 Share  A customer's monthly and yearly accounts have one billing date, unless their records have another, and
//	           the monthly ones renew in one entry (billing_date.go).
//
// # Size
//
// The leader makes no entry of the log that visits all accounts. An edit that lowers nothing and changes no plan of a
// counter changes one cell for each class (cells.go). After other edits, and when periods end, the leader rolls over
// one shard after the other (catch_up.go, rollover.go). A round checks few shards as a whole (planner_visits.go), and a
// snapshot is copied in steps (copy.go). An erasure that an edit overtakes does visit them all. The end of a window
// marks every shard, and so does an upgrade.
//
// # Where things are
//
//	account*.go  one customer's usage and money: periods, balance, refunds and events; begin with account.go
//	planner*.go  the leader's side: which allowances to propose, and which hints to send
//	changes.go   which keys a command has changed, for the planner; assertions.go checks them, in tests
//	write_ids.go the write IDs that the books have seen, and the copies that wait; begin with usage.WriteID
//	frozen_*.go  what only older cluster versions do; version*.go choose among them. At the newest version, a call of
//	             behaviour or form runs the method of newestVersion or dated, which is declared next to its caller
//	the rest     the books: shards, lines, allowances and renames; begin with books.go, booking.go and charge.go
//
// An account needs only package usage and digest.go.
//
// The bound of a strict budget does not depend on the Planner, because the books cut every allowance that it proposes
// to what is left, and those that it leaves alone when less is left. Nor does it depend on hints, which tell regions
// what is booked, for header fields and to know whether a request should wait.
package budget
