// Package bookcheck audits budgets. It sees charges, edits, records, faults, and which batches are booked. It reads no
// account of the books, and takes limits and credit from package bookkeeper. It checks these guarantees:
//
//	Bound   In every span all regions together admit no more than the algorithm allows. The limit of a span is the highest one
//	        since the books have checked the allowance of its last admission. A lower limit counts once the books say
//	        that it is in force. Refunds are subtracted. Late costs, one standing allowance for each outage of several
//	        agents, and what a fault has lost are left out. A reset, a restore and another algorithm end all spans.
//	        A customer with credit has the highest limit of the window, plus that credit.
//	Cap     A strict key's allowances fit what is left, or each region's next batch caps its
//	        own. The limit comes from the rules, the requests and the amendments of records.
//	Heard   A region admits no more of a local-first budget than was left when it last heard, and nothing beyond its
//	        allowance until its hints are complete. Beyond the allowance, this takes the place of Bound.
//	Part    Without its store, an agent admits at most its part of the allowance until its line has reported. Several
//	        agents divide no more than the standing allowance. Of a local-first budget, each has its part of what was
//	        left when it last heard, or of the standing allowance.
//	Booked  Each charge is booked once. Only a fault of its region loses one, and at most two allowances for each window.
//	        What a refund has freed for another charge counts once.
//	Time    The time of the books is never far ahead of the true time.
//
// Left returns what a central limiter with the same bookings has left. Nothing here is safe for concurrent use.
package bookcheck
