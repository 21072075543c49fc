// Package schedules plays seeded schedules of faults against three nodes in virtual time, and checks that
// the cluster keeps what it told its writers. It has only tests; docs/faults.md describes them.
package schedules
