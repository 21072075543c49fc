// Package auth tells who a caller is and what he may do: passwords, tokens, signatures,
// permissions, and the turns in which passwords are checked.
//
// The accounts are part of the replicated state; this package only reads them. What it
// keeps itself, failed tries and passwords that were right a moment ago, belongs to one
// node, is bounded and is lost with the process. It knows no HTTP and no gRPC: those pass
// texts and get an Identity or one of the refusals. It starts no goroutine, logs nothing
// and puts no password and no token into an error.
//
// Nobody is locked out. A password that was proven passes at once; one that was not waits
// for its turn (turns), at most one wrong password after another of the same user from
// the same address, address or account (failures). So guesses are slow, and who has the
// right password passes although others guess beside him.
package auth
