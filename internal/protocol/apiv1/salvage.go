package apiv1

// SalvageHeader, with the value "true", lets a read be served by a node whose cluster a recovery has replaced.
// Such a node repeats it in the response.
const SalvageHeader = "X-Rollcall-Salvage"
