package apiv1

// SalvageHeader, with the value "true", lets a read be served by a node whose cluster a recovery has replaced.
const SalvageHeader = "X-Rollcall-Salvage"
