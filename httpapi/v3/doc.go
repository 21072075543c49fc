// Package v3 answers the naming routes of Nacos 3 under /nacos/v3: the client API, the admin
// API, and the core routes that their clients call. It follows what Nacos 3.0.3 answers;
// docs/compatibility.md lists the differences that users notice.
//
// Each handler type holds its counterpart of package v2 and calls it where the two APIs
// agree. Only a metadata batch starts goroutines, and it waits for them.
package v3

import "github.com/rollcall-io/rollcall/httpapi/request"

const (
	clientPath = request.V3Prefix + "client/ns"
	adminPath  = request.V3Prefix + "admin/ns"
	corePath   = request.V3Prefix + "admin/core"
)
