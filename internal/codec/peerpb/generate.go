// Package peerpb holds the code that protoc makes of peer.proto.
package peerpb

// `make generate` puts the pinned plug-ins into PATH.
//go:generate sh -c "cd .. && protoc --go_out=peerpb --go_opt=paths=source_relative --go-grpc_out=peerpb --go-grpc_opt=paths=source_relative peer.proto"
