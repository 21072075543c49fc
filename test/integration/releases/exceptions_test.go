package releases

import "slices"

// ofTheProcess are the fields that no node stores.
var ofTheProcess = []exception{
	// It is counted from registeredAt, which is compared.
	{"/api/v1/instances", []string{"items.age"}},
	// Only the leader's memory knows of heartbeats, and a new leader gives each instance its whole timeout.
	{"/api/v1/instances", []string{"items.lease.lastBeat", "items.lease.timeLeft"}},
	// The process words this sentence from the event's other fields, which are compared.
	{"/api/v1/events", []string{"items.summary"}},
}

// afterARecovery adds each service's revision and change stamp, which rise above all that a client can have seen.
var afterARecovery = slices.Concat(ofTheProcess, []exception{
	{"/api/v1/service?", []string{"revision", "changedAt"}},
	{"/nacos/v1/ns/instance/list", []string{"lastRefTime"}},
})

// afterARestore adds the drafts, which no backup holds. A restore raises revisions and stamps as a recovery does.
var afterARestore = slices.Concat(afterARecovery, []exception{
	{"/api/v1/configs/drafts", []string{"items", "total"}},
})
