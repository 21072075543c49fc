// Package proofs has the tests that run unmodified Nacos SDKs against real rollcall processes. Each judges by what the
// SDK gives its application. Run one with `make sdk-test RUN=Unserved`.
//
// helpers_test.go starts clusters, SDKs and commands, and test/compat/README.md shows how to add a test.
package proofs
