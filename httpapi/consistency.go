package httpapi

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Parameters of every read, each also a header.
const (
	consistencyParam  = "consistency"
	minIndexParam     = "minIndex"
	consistencyHeader = "X-Rollcall-Consistency"
	minIndexHeader    = "X-Rollcall-Min-Index"

	linearizable = "linearizable"
)

// clusterHeader in a read names the cluster that its minIndex is from, or anyCluster. Only such a read is told this
// node's cluster, so that others do not pay for the header.
const (
	clusterHeader = "X-Rollcall-Cluster"
	anyCluster    = "*"
)

// consistency makes reads wait for the state that they ask for. It is safe for concurrent
// use.
type consistency struct {
	reader    Reader
	readIndex func(context.Context) (uint64, error)
	timeout   time.Duration
}

// consistent makes a read wait for the state that it asks for: `minIndex=N` for an
// index, `consistency=linearizable` for everything that was answered before the read
// began. Reads that ask for nothing are answered from this node's memory as it is.
func (w *consistency) consistent(r *request.Context) error {
	level, min := option(r, consistencyParam, consistencyHeader), option(r, minIndexParam, minIndexHeader)
	foreign := w.nameCluster(r)
	if foreign {
		min = ""
	}
	if level != "" || min != "" {
		if err := w.await(r.Context(), level, min); err != nil {
			return err
		}
	}
	// Read before the state is, so that the answer holds at least this index.
	r.Index = w.reader.Applied()
	return nil
}

// nameCluster responds to clusterHeader, and reports whether the read has named another cluster.
func (w *consistency) nameCluster(r *request.Context) (foreign bool) {
	named := r.Gin.Request.Header[clusterHeader]
	if len(named) == 0 {
		return false
	}
	id := w.reader.ClusterID()
	r.Gin.Header(clusterHeader, id)
	return id != "" && named[0] != anyCluster && named[0] != id
}

func (w *consistency) await(ctx context.Context, level, min string) error {
	var index uint64
	if min != "" {
		n, err := strconv.ParseUint(min, 10, 64)
		if err != nil {
			return registry.Invalid(minIndexParam, min, "must be an index")
		}
		index = n
	}
	ctx, cancel := context.WithTimeout(ctx, w.timeout)
	defer cancel()
	switch level {
	case "", "local":
	case linearizable:
		n, err := w.readIndex(ctx)
		if err != nil {
			return request.LateRead(err, "no read index from the leader")
		}
		index = max(index, n)
	default:
		return registry.Invalid(consistencyParam, level, "must be linearizable or local")
	}
	if err := w.reader.WaitApplied(ctx, index); err != nil {
		return request.LateRead(err, fmt.Sprintf("index %d is not applied here, this node is at %d", index, w.reader.Applied()))
	}
	return nil
}

// catchUp waits until this node has applied what was acknowledged anywhere before now. A
// route that refuses for what this node does not know asks for it first: another node may
// have made it a moment ago.
func (w *consistency) catchUp(ctx context.Context) error { return w.await(ctx, linearizable, "") }

// option is a parameter or, when it is not there, a header.
func option(r *request.Context, param, header string) string {
	if v, _ := r.Get(param); v != "" {
		return v
	}
	if v := r.Gin.Request.Header[header]; len(v) > 0 {
		return v[0]
	}
	return ""
}
