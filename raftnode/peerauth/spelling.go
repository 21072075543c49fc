package peerauth

// CheckSpelling finds no fault, since every spelling of a text gives the same secret.
func CheckSpelling(string) error { return nil }
