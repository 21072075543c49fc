package raftnode

// The command line finds this method by a type assertion on the error.
var _ interface{ ExitCode() int } = (*damagedError)(nil)
