package apiv1

// MaxBatch is the most writes in a Batch.
const MaxBatch = 128

// Batch is writes that do not depend on each other. They are made at the same time, each as if it were a request of its own.
type Batch struct {
	Writes []BatchWrite `json:"writes" minItems:"1" maxItems:"128"`
}

// BatchWrite is one request of a Batch.
type BatchWrite struct {
	Method  string `json:"method" enum:"PUT,DELETE"`
	Path    string `json:"path" enum:"/instance,/override,/service,/service/cluster,/service/minimum"`
	Query   string `json:"query" maxLength:"16384" example:"service=orders&ip=10.0.0.1&port=8080" doc:"As in a URL. The batch's own parameters, such as reason, are added."`
	IfMatch string `json:"ifMatch,omitempty" doc:"The value of the header If-Match."`
	Body    string `json:"body,omitempty" doc:"Its JSON, as a text."`
}

// BatchResult has the outcomes in the order of the writes. The failure of one does not stop the others.
type BatchResult struct {
	Items []BatchOutcome `json:"items"`
}

// BatchOutcome is the response to one write.
type BatchOutcome struct {
	Status int `json:"status"`
	Result
	Error *Error `json:"error,omitempty" doc:"Set unless the status is 200."`
}
