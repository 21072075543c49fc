package replay

// edit changes one declaration of a source file.
type edit struct {
	file string
	// declaration is the name of a function, of a method as Type.name, or of a struct.
	declaration string
	// checksum is that of the declaration for which the edit was written. It is empty for rollcall's own code.
	checksum string
	// insert becomes the first statement of the function, or the last field of the struct.
	insert string
	// Calls of the function named call go to the one named instead.
	call, instead string
}

// runtimeEdits are relative to GOROOT/src. What they call is in runtime.go.txt and maps.go.txt.
var runtimeEdits = []edit{
	// Random numbers come from a seeded stream.
	{file: "runtime/rand.go", declaration: "rand", checksum: "5349bf10dfe8", insert: "if s := replaySource(); s != nil { return s.next() }"},
	{file: "runtime/select.go", declaration: "selectgo", checksum: "fa9ed92acc9e", call: "cheaprandn", instead: "replaySelect"},
	{file: "runtime/time.go", declaration: "timer.maybeAdd", checksum: "25087a9f5362", call: "cheaprand", instead: "replayTimer"},

	// The bubble's goroutines have a queue of their own, and each runs until it blocks.
	{file: "runtime/proc.go", declaration: "runqput", checksum: "21ebfb62ba7e", insert: "if replayEnqueue(gp, next) { return }"},
	{file: "runtime/proc.go", declaration: "globrunqput", checksum: "3b9dadf4bffa", insert: "if replayEnqueue(gp, false) { return }"},
	{file: "runtime/proc.go", declaration: "runqget", checksum: "c7cdca17b1ca", insert: "if own := replayDequeue(pp); own != nil { return own, false }"},
	{file: "runtime/proc.go", declaration: "runqempty", checksum: "fd80291b7fef", insert: "if !replay.queue.empty() { return false }"},
	{file: "runtime/proc.go", declaration: "retake", checksum: "679bf27beb85", insert: "if replay.on { return 0 }"},
	// A mutex changes its order after a waiter has waited for 1 ms of real time.
	{file: "runtime/sema.go", declaration: "internal_sync_nanotime", checksum: "3da9c97ebbf4", insert: "if replay.on { return 1 }"},

	// No order depends on an address: neither that of a map, nor that in which a select locks its channels.
	// An integer in a map's key that happens to equal a heap address would be taken for one.
	{file: "internal/runtime/maps/runtime_alg.go", declaration: "AlgInit", checksum: "0299c1dfe6b1", insert: "if true { replayFixHashes(); return }"},
	{file: "internal/runtime/maps/runtime_hash64.go", declaration: "memHashFallback", checksum: "2a01219e178a", insert: "if hash, done := replayHash(p, seed, s); done { return hash }"},
	{file: "internal/runtime/maps/runtime_hash64.go", declaration: "memHash64Fallback", checksum: "03fb8288a11d", insert: "if hash, done := replayHash(unsafe.Pointer(&k), seed, 8); done { return hash }"},
	{file: "runtime/chan.go", declaration: "hchan", checksum: "7f0dc6efd068", insert: "replayNumber uintptr"},
	{file: "runtime/select.go", declaration: "hchan.sortkey", checksum: "8c3950921679", insert: "if replay.on { return replayChannel(c) }"},
}

// ownEdits are relative to the repository. They make the places that measure the real machine find it idle, and of one size.
var ownEdits = []edit{
	{file: "internal/grpcapi/internal/busy/busy.go", declaration: "Gauge.Busy", insert: "if true { return false }"},
	{file: "internal/grpcapi/internal/busy/poller.go", declaration: "SocketDelay", insert: "if true { return 0 }"},
	{file: "internal/limits/memlimit/memlimit.go", declaration: "Detect", insert: "if true { return Limit{4 << 30, sourceRuntime} }"},
}
