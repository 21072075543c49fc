// Package robustness carries out seeded schedules of operations and faults on clusters of real
// processes, and records what clients see. Package plan makes the schedules and package judge
// checks the records. test/robustness/run starts it; docs/faults.md describes it.
//
// It needs Linux and root, for network namespaces and small disks.
package robustness
