// Package simulation runs whole nodes, model clients and an operator in virtual time, under faults that a seed
// chooses, and has package judge check what the clients held. It has only tests; docs/faults.md describes them.
// It is in this folder because the operator uses the real commands.
//
// Disk faults hit only the log's appends.
// A restore is never exact or from another cluster, and a recovery has a survivor that is up to date.
package simulation
