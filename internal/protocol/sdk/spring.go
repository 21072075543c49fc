package sdk

// nodeAgent is the name that the Node.js SDK gives.
const nodeAgent = "Nacos-Java-Client:v1.0.0"

// MayBeSpring reports whether a Spring Cloud application can use the library. Some of its requests name none.
func (t *Traits) MayBeSpring() bool {
	return t == Unknown || t.language == "java" && t.agent != nodeAgent
}
