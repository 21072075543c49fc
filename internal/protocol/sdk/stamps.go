package sdk

// NeedsChangeStamps reports whether a library compares the lastRefTime of a gRPC push with that of a list which it
// reads over HTTP. It would never acknowledge a push with a later one.
func (t *Traits) NeedsChangeStamps() bool { return t.agent == "rollcall-go" }
