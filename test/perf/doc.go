// Package perf measures clusters of real processes. `go test` runs none of it: `make help` lists the targets, and
// docs/performance.md has the figures. A benchmark stays only while a check, the README or docs/sizing.md depends on it.
package perf
