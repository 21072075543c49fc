// No Go code is here: this file keeps `go ./...` out of node_modules.
module github.com/rollcall-io/rollcall/internal/console/web

go 1.27.0
