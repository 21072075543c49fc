// Package robustness carries out seeded schedules of operations and faults on clusters of real
// processes, and records what clients see. Package plan makes the schedules and package judge
// checks the records. test/robustness/run starts it.
//
// A seed chooses a cluster and two steps, each an operation with one fault at a named point. Any 40 consecutive
// seeds cover every pair of operation and fault. A seed fixes the schedule, but not its timing. The clients use only HTTP.
//
// It needs Linux and root, for network namespaces and small disks.
package robustness
