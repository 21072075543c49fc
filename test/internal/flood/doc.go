// Package flood is the long run behind `make flood`: three nodes with little memory and a full state take
// the costliest requests, while a neighbour must notice nothing. It is a benchmark, so that `go test`
// leaves it out.
package flood
