// Package faults breaks the real parts under load, one after the other. Coordinators and agents are
// processes that talk through proxies. Raft uses TCP and disks, and every region has its own
// redis-server. The package has only tests; they run in a World of package live.
//
// customers_test.go and customers_faults_test.go check that users below their limits are admitted. The other
// tests check:
//
//   - the Bound, over the whole run. The auditor sees only requests and answers: no window has more
//     than B + R*W (check.Report.Certain is 0). If a policy of a rule gives up the Bound, the test
//     says by how much;
//   - recovery: some seconds after the fault every region serves its part of the limit again.
//
// `make long` also checks how fast regions recover and how well they are served, on a machine that
// does nothing else. `make test` runs only the tests that package fasttime does not have, without
// their deadlines.
//
// Package fasttime runs the same faults for longer in virtual time, and package sim runs thousands
// of them in random order. Here nothing is simulated.
package faults
