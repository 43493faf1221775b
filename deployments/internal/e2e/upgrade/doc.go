// Package upgrade tests that what a release has stored opens whole, and that a cluster of an older release can be
// upgraded. It has only tests.
//
// # Upgrades
//
// make test-upgrade runs the tests with the build tag upgrade. They build releases from the git history into
// .cache/releases, and start three coordinators and two regions of each.
//
// In TestRollingUpgrade, the previous release serves audited load, while one process after the other is replaced by a
// build of the working tree. Customers with records, balances and open reservations are in the middle of their months,
// and must be billed exactly. In TestRollingUpgradeWithSnapshots, old and new nodes also catch up from each other's
// snapshots.
//
// The tests TestStopReplaceStart… kill a cluster of 0.1.0 or 0.6.0 with usage that only its Redis knows, and start the
// working tree on its data.
//
// # Frozen samples
//
// deployments/upgrade/testdata has one archive for each release, named by its commit. The binaries of that release
// wrote the data in it:
//
//	log/data/            the data directory of a coordinator that has only a log
//	log/answers.json     what that coordinator told operators and billing systems just before it was killed
//	snapshot/...         the same later, with a snapshot and entries after it
//	backup.json          from quoratectl cluster backup, at the time of snapshot/
//	redis/single.json    all keys of a region's redis-server at that time, and what it had of each customer
//	redis/cluster.json   the same of a region with a Redis Cluster
//
// From 0.2.0 on, the samples have budgets: records, balances, top-up ids, closed periods, events and blocks,
// and in Redis charges that no coordinator has booked. From 0.3.0 on, they also have meters, own rates, renewals,
// corrections, erasures and renamed budgets. From 0.4.0 on, they have local-first and per-region rate limits,
// generations, values that ignore case, and refunds that wait for their charges. From 0.5.0 on, they have local-first
// budgets, the lines of a region that was removed by force, and an extended block. From 0.6.0 on, they have bans, a
// record of dropped charges, and in Redis the claim of its cluster. From 0.7.0 on, they have write IDs, charge logs,
// and a Redis Cluster with 12 partitions. From 0.8.0 on, they have meters of final costs, a removed override, and
// chunks of write IDs. From 0.9.0 on, they have a journal of edits, a reset rule, and keys that were charged remotely.
// From 0.11.0 on, they have imported plans, periods with imported usage, and the rule keys of cluster version 13.
// From 0.12.0 on, they have sessions with a lineage, and in Redis the counters that a restart has kept.
// From 0.13.0 on, they have open holds, statements and numbered batches.
// From 0.14.0 on, they have shared billing dates, sums above 9 billion, and periods with several plans.
//
// The tests here open the data directories and the backup. TestFrozenSamples and TestFrozenSamplesOfBudgets
// in regional/redisbucket open the Redis data. All set their clocks to the moment of the sample, so no lease, temporary
// limit or calendar window has ended, and nothing has refilled, whenever they run.
//
// An archive is never written again, and no -update touches it. If a test cannot open it, users
// cannot open their data: mend the code.
//
// # Adding the samples of a release
//
// Let the story in the files freeze_*_test.go use what the release has added. Then run
//
//	go test -tags upgrade -run TestFreeze ./deployments/internal/e2e/upgrade -freeze COMMIT
//
// It builds the commit, plays the story on its binaries and real redis-servers, and writes the archive. That takes a
// few minutes, because it waits until Raft takes a snapshot by itself. Add the checksum that it prints to the list in
// frozen_test.go, and make the commit harness.PreviousRelease.
package upgrade
