// Package members tests membership changes on whole clusters in one process.
package members
