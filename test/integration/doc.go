// Package integration holds no code. The folders below it hold tests of whole clusters in
// one process, by topic:
//
//	consensus  what nodes answer while they cannot hear each other
//	leases     who beats stays, who is silent leaves, under load and elections too
//	push       what subscribers and watchers hear
//	releases   the data directories and backups of every release
//	requests   one request at a time, accounts among them; scripts in testdata
//	restart    snapshots, starts and stops, and who is a member
//
// Many are named after faults that people met in service registries: a comment names the
// public project and the number of the report or change that tells of the fault. What can
// be said with requests alone is a script, played once through the leader and once through
// a follower; see requests.TestScripts for its form. Faults that need real processes
// (kills, full disks) are in test/e2e.
//
// Elections are short here and the machine may be busy: a request that gets a 503 is repeated
// after an election or an injected fault, and only then (cluster.Member.Retry). Bounds on how
// long something may take are generous, those on how long it must take are not. A test looks
// for goroutines and descriptors that it leaves behind, so those of one folder run one after
// the other; the folders run side by side.
package integration
