// Package breadth measures every command and every route that the console polls, on a node of the usual size and on one
// of ten times that size. `make bench-breadth` runs it.
package breadth
