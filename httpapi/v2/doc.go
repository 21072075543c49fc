// Package v2 answers the open API of Nacos 2: instances, services, clients, namespaces and
// operators. The v3 API is a revision of it, so package v3 calls the exported forms and
// handlers wherever the two agree. The package starts no goroutines.
package v2
