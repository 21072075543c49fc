package server

import "net/http"

// Router is the handler of the HTTP API, which holds the table of routes.
func (n *Node) Router() http.Handler { return n.api.Handler() }
