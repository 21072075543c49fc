package server

import (
	"context"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/httpapi/audit"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/server/internal/linker"
)

// These are found by type assertion, which falls back silently when a signature changes.
var (
	_ grpcapi.SessionState                      = (*fsm.FSM)(nil)
	_ grpcapi.ConfigAccess                      = auth.Calls{}
	_ grpcapi.PasswordAccess                    = auth.Calls{}
	_ interface{ Accounts() *account.Accounts } = (*fsm.FSM)(nil) // for the refusals of internal/grpcapi/conn
	_ audit.Configs                             = (*fsm.FSM)(nil)
	_ interface{ Configs() *config.View }       = (*fsm.FSM)(nil) // for the namespaces of httpapi/native
	_ interface{ ClusterID() string }           = apiState{}      // for the reads of httpapi
	_ anycluster.Timeline                       = apiState{}
	_ publish.ClaimState                        = apiState{}
)

// For the claims that grpcapi reports.
var _ interface {
	WaitingClaims(registry.InstanceKey) int
} = apiState{}

// For the plans of httpapi/native.
var _ interface {
	Unreachable(context.Context, []string) []string
} = (*linker.Linker)(nil)

// For the canaries in the plans of httpapi.
var _ interface {
	Registry() (topology.State, problems.Timeline)
} = configRoster{}

// For the restores of package backup.
var _ interface {
	fallback.Finder
	fallback.Reader
	IsMirror(string) bool
	Configs() *config.View
} = backupState{}
