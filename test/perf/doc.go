// Package perf measures clusters of real processes. It holds benchmarks only, so `go test`
// runs none of it: `make bench-guard` compares counts per request with a budget, and
// `make bench-scale` takes a large registry through snapshots, kills and restarts.
// docs/performance.md explains both.
package perf
