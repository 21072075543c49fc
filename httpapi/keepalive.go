package httpapi

import "github.com/rollcall-io/rollcall/httpapi/request"

var keepAlive, useOnce = []string{"keep-alive"}, []string{"max=1"}

// adviseOneUse makes the Java SDK close a connection after this response.
//
// Java 1.x waits 50 s for a response, but only 3 s for a new connection. A heartbeat on a kept connection to a node
// whose host has died would so outlast its instance, although the other nodes work. With TLS a new connection for
// each request would cost too much. Other clients and proxies ignore the advice, and the node closes nothing.
func adviseOneUse(r *request.Context) {
	if r.Gin.Request.TLS == nil && !r.Gin.Request.Close && r.Agent().Kind == request.AgentJava {
		header := r.Gin.Writer.Header()
		header["Connection"], header["Keep-Alive"] = keepAlive, useOnce
	}
}
