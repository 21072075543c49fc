// Package arch holds no code, only tests: which package may import which, that no import
// runs up, that the tests, commands, functions and files which documents name exist, and that
// the code every replica must run alike reads no clock, draws no random number, starts no
// goroutine and does not depend on the order of a map.
//
// A new folder at the root is a failure until it has a floor in floors_test.go.
package arch
