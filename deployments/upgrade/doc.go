// Package upgrade tests that what a release has stored opens whole, and that a running cluster of the
// last release can be upgraded. It has only tests.
//
// # The rolling upgrade
//
// make test-upgrade runs TestRollingUpgrade, which has the build tag upgrade. It builds the last
// release from the git history into .cache/releases. Three coordinators and two regions of it serve
// audited load, while one process after the other is replaced by a build of the working tree.
//
// # Frozen samples
//
// testdata has one archive for each release, named by its commit. The binaries of that release wrote
// the data in it:
//
//	log/data/            the data directory of a coordinator that has only a log
//	log/answers.json     what that coordinator told operators just before it was killed
//	snapshot/...         the same later, with a snapshot and entries after it
//	backup.json          from quoratectl cluster backup, at the time of snapshot/
//	redis/single.json    all keys of a region's redis-server at that time, and what it had of each customer
//	redis/cluster.json   the same of a region with a Redis Cluster
//
// The tests here open the data directories and the backup. TestFrozenSamples in regional/redisbucket
// opens the Redis data. Both set their clocks to the moment of the sample, so no lease, temporary
// limit or calendar window has ended, and nothing has refilled, whenever they run.
//
// An archive is never written again, and no -update touches it. If a test cannot open it, users
// cannot open their data: mend the code.
//
// # Adding the samples of a release
//
// Let the story in freeze_test.go use what the release has added. Then run
//
//	go test -tags upgrade -run TestFreeze ./deployments/upgrade -freeze COMMIT
//
// It builds the commit, plays the story on its binaries and real redis-servers, and writes the
// archive. That takes a few minutes, because it waits until Raft takes a snapshot by itself. Add
// the checksum that it prints to the list in frozen_test.go, and set lastRelease in rolling_test.go.
package upgrade
