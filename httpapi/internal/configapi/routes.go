package configapi

import (
	"github.com/rollcall-io/rollcall/httpapi/request"
)

const (
	v1Prefix     = "/nacos/v1/cs"
	v2Prefix     = request.V2Prefix + "cs"
	clientPrefix = request.V3Prefix + "client/cs"
)

// FastPaths are the paths at which SDKs read and publish. Their handlers keep the rules of fastpath.New.
func FastPaths() []string {
	return []string{v1Prefix + "/configs", v2Prefix + "/config", clientPrefix + "/config"}
}

// Routes are all routes. Their parameters must be read with ReadParams.
func (a *API) Routes() []request.Route {
	return []request.Route{
		a.get(v1Prefix+"/configs", content),
		a.post(v1Prefix+"/configs", publish),
		a.delete(v1Prefix+"/configs", byParam(remove, variant{"beta", "true", stopBeta})),
		request.Post(v1Prefix+"/configs/listener", request.Shared, a.serve(poll)),
		a.get(clientPrefix+"/config", clientContent).In(request.DialectV3),
	}
}

type handler func(call) error

// variant is a route that shares its path with others. The value of a parameter selects it.
type variant struct {
	param, value string
	handler      handler
}

func byParam(plain handler, variants ...variant) handler {
	return func(c call) error {
		for _, v := range variants {
			if value, _ := c.Get(v.param); value == v.value {
				return v.handler(c)
			}
		}
		return plain(c)
	}
}

func (a *API) get(path string, h handler) request.Route {
	return request.Get(path, request.Shared, a.serve(h))
}

func (a *API) post(path string, h handler) request.Route {
	return request.Post(path, request.UserWrite, a.serve(h))
}

func (a *API) delete(path string, h handler) request.Route {
	return request.Delete(path, request.UserWrite, a.serve(h))
}

func (a *API) serve(h handler) func(*request.Context) error {
	return func(r *request.Context) error {
		r.Gin.Writer.Header()["Cache-Control"] = noStore
		return translate(h(call{r, a}))
	}
}
