# `make help` prints the headings (##@) and each target's comment (##). No target is needed to build or test.
# A new target is either a proof, with a line in scripts/release-check.sh, or a benchmark; test/arch checks that.

# Otherwise each node that runs inside a test lists its routes, which buries the result.
export GIN_MODE = release

# No target is a file, although some have the name of a folder.
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9-]*\):.*/\1/p' Makefile)

##@ Daily work

build: ## bin/rollcall, as a release builds it
	scripts/build.sh

help: ## this list
	@awk -F ': ## ' '/^##@ / { printf "%s%s\n", gap, substr($$0, 5); gap = "\n" } /^[a-z0-9-]+: ## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile

# protoc finds its plug-ins in PATH. `go tool` would ignore the build flags, and compile the standard library once more.
generate: ## the protobuf code; needs protoc
	go build -o bin/protoc/ google.golang.org/protobuf/cmd/protoc-gen-go google.golang.org/grpc/cmd/protoc-gen-go-grpc
	PATH="$(CURDIR)/bin/protoc:$$PATH" go generate ./internal/codec/...

release-check: ## the proofs below with fewer rounds; ONLY='drills s3-test'
	scripts/release-check.sh $(ONLY)

##@ Checks that .ci/run includes

check: ## before each commit; needs only Go; FLAGS=-count=1
	scripts/check.sh $(FLAGS)

test: ## the Go tests, without test/e2e
	scripts/test.sh --full

docs: ## the manual's site; fails on a broken link
	scripts/docs.sh

apidiff: ## the promised Go API against the baseline
	test/apidiff/run

lint: ## linters on the scripts added since test/lint/since
	test/lint/run

faults: ## the fault matrix: a table of what was tried and what held
	scripts/faults.sh

bench-guard: ## counts per request against their budgets
	go test ./test/perf -bench Guard -benchtime 1x

##@ Proofs in one process

test-long: PACKAGES ?= $$(go list ./... | grep -v '/test/e2e$$')
test-long: ## Go tests at full size under the race detector; PACKAGES=./fsm
	ROLLCALL_RACE=1 ROLLCALL_E2E=long ROLLCALL_TEST_PACKAGES=2 scripts/test.sh $(PACKAGES)

simulate: SEEDS ?= 1000
simulate: ## nodes and clients under seeded faults, with exact replay; SEEDS=200, or FLAGS='-seed 7 -shrink'
	scripts/simulate.sh -seeds $(SEEDS) $(if $(SEED),-seed $(SEED)) $(FLAGS)

ordinary-day: ## 500 drains that wait for consumers which come and go; FLAGS='-first-seed 2'
	GOMAXPROCS=1 scripts/test.sh ./cmd/rollcall/internal/simulation -count 1 -v -timeout 0 -run TestOrdinaryDay -waits 500 -consumers 200 -rollout-pause 3m $(FLAGS)

churn-test: VIRTUAL ?= 2h
churn-test: ## the live heap levels off under churn; VIRTUAL=6h
	GOMAXPROCS=1 scripts/test.sh ./test/perf -count 1 -v -run 'TestSoak$$' -timeout 0 -virtual -soak $(VIRTUAL) -sample-every 5m $(FLAGS)

plan-model: SEEDS ?= 100
plan-model: ## plans and whole histories of configuration changes against a model; SEEDS=20
	scripts/test.sh ./test/integration/configsgrpc ./cmd/rollcall/internal/configs -run 'TestPlans|TestHistories' -plan-seeds $(SEEDS)

route-memory: ## every HTTP route with the costliest bodies at its size limit
	ROLLCALL_E2E=long scripts/test.sh ./server -run '^TestEveryRoute_Reserves'

history-budget: ## 100,000 publishes leave room for instances
	go test ./internal/limits/admission -v -run TestHistory_LeavesRoomForInstances -timeout 30m -full-size

fuzz: FUZZ_TIME ?= 30s
fuzz: ## every fuzzer; FUZZ_TIME=5m
	ROLLCALL_E2E=long ROLLCALL_FUZZ_TIME=$(FUZZ_TIME) .ci/run fuzz

faults-planted: ## the tests catch planted bugs; FLAGS='-only mirror'
	scripts/faults.sh planted $(FLAGS)

##@ Proofs with real processes

# The nodes are the release binary, so the race detector would only slow down the clients.
e2e-long: ## test/e2e at full size; FLAGS='-run TestProbes'
	ROLLCALL_RACE=0 ROLLCALL_E2E=long scripts/test.sh ./test/e2e $(FLAGS)

faults-long: ## the fault matrix with more rounds; FLAGS='-only M8'
	scripts/faults.sh long $(FLAGS)

robustness: DURATION ?= 45m
robustness: ## faults during operations; needs root; DURATION=10m
	test/robustness/run -for $(DURATION)

power-cuts: ## a power cut after every system call; needs strace; FLAGS=node
	test/powercut/run $(FLAGS)

upgrade-test: ## the upgrade from the baseline, with the tests that are too slow for CI
	ROLLCALL_E2E=long test/upgrade/run

flood: ## the costliest requests against full nodes; FLAGS='-for 45s -shapes grpc-*'
	[ -n "$$ROLLCALL_BINARY" ] || scripts/build.sh bin/rollcall
	set -f; ROLLCALL_BINARY=$${ROLLCALL_BINARY:-$(CURDIR)/bin/rollcall} go test ./test/internal/flood -run '^$$' -bench Requests -benchtime 1x -timeout 0 $(FLAGS)

##@ Proofs with unmodified SDKs (test/compat/README.md)

fleet-long: DURATION ?= 30m
fleet-long: ## what consumers hold through faults; DURATION=10m
	test/compat/run fleet -for $(DURATION)

fleet-planted: ## the fleet test catches planted bugs; FLAGS=edit-takes-the-instance
	test/compat/planted/run $(FLAGS)

drills: SEEDS ?= 3
drills: ## every runbook under Java and Dubbo applications; SEEDS=1
	test/compat/run drills -seeds $(SEEDS) $(FLAGS)

sdk-test: ## the Go tests in test/compat/internal/proofs; RUN=Sites, or RUN=. for all
	$(if $(value RUN),,$(error name the tests, as in RUN=Sites; RUN=. runs all, for about an hour))
	test/compat/run proofs -run '$(value RUN)' $(FLAGS)

rollout-test: ## Spring Cloud calls through a rollout and a restart of every node
	test/deploy/spring-cloud-rollout

##@ Proofs with other programs (each script says what it needs)

kube-test: ## rollcall and applications on a real Kubernetes
	test/kube/run

deploy-test: ## all examples, Spring Cloud's list through a leader kill, and the systemd unit
	test/examples/run
	ROLLCALL_E2E=long test/deploy/spring-cloud
	test/deploy/systemd-order

console-daily: MATCH ?= .
console-daily: ## all browser scenarios; MATCH=oncall
	test/console/run prepare
	test/console/run daily -g '$(MATCH)'

proxy-test: ## the Java and Node.js SDKs and the console through nginx and HAProxy
	test/console/run prepare
	test/console/run proxies

dns-haproxy: ## HAProxy finds instances by DNS
	test/deploy/dns-haproxy

dump-test: ## imports of what MariaDB and PostgreSQL dump
	test/sqldump/run
	test/sqldump/postgres

s3-test: ## scheduled backups to rclone's S3 server
	test/s3/run

syntax-check: ## the syntax check beside Spring's loaders; FLAGS='-seed 2 -slips 5000 -v'
	test/syntax/run $(FLAGS)

cross-compile: PLATFORMS ?= linux/arm64 darwin/arm64 windows/amd64
cross-compile: ## builds for other platforms; PLATFORMS=darwin/amd64
	for platform in $(PLATFORMS); do GOOS=$${platform%/*} GOARCH=$${platform#*/} scripts/build.sh /dev/null || exit; done

arm64-test: ## three arm64 nodes under QEMU
	test/platforms/arm64

windows-test: ## the Windows binary under Wine
	test/platforms/windows

rnacos-test: ## migration from r-nacos; not in the release check, which has no such server
	go test -tags rnacos -count 1 -v -run TestRNacos ./cmd/rollcall/internal/migrate

##@ Benchmarks, for when a figure in docs/performance.md needs renewing

INSTANCES ?= 100000
NODES ?= 3
RNACOS ?= $(ROLLCALL_TEST_RNACOS)

# Runs a benchmark for this tree beside the commit in .ci/baseline, or for $ROLLCALL_BINARY beside $ROLLCALL_PREVIOUS.
define beside_baseline
scripts/build.sh bin/rollcall
scripts/build-baseline.sh bin/rollcall-baseline
ROLLCALL_BINARY=$${ROLLCALL_BINARY:-$(CURDIR)/bin/rollcall} go test ./test/perf -run '^$$' -bench '$(1)$$' -benchtime 1x -timeout 30m \
	-previous $(CURDIR)/bin/rollcall-baseline -instances $(INSTANCES) -nodes $(NODES) $(FLAGS)
endef

bench: ## the microbenchmarks
	go test -run '^$$' -bench . -benchmem $$(go list ./... | grep -v /test/)

bench-scale: ## throughput and faults in a large registry; INSTANCES=1000000 NODES=5
	go test ./test/perf -bench Scale -benchtime 1x -instances $(INSTANCES) -nodes $(NODES)

bench-beside: ## throughput, beside the baseline
	$(call beside_baseline,Beside)

bench-kill: ## writes during kills of the leader, beside the baseline
	$(call beside_baseline,LeaderKill)

bench-start: ## time to the first write of a lone node, beside the baseline
	$(call beside_baseline,LoneStart)

bench-breadth: ## every command and polled route at two sizes; FLAGS='-cases drain -turns 5 -previous /path/to/rollcall'
	[ -n "$$ROLLCALL_BINARY" ] || scripts/build.sh bin/rollcall
	. scripts/goflags.sh; ROLLCALL_BINARY=$${ROLLCALL_BINARY:-$(CURDIR)/bin/rollcall} go test ./test/perf/breadth -run '^$$' -bench Breadth -benchtime 1x -timeout 1h $(FLAGS)

bench-clients: CLIENTS ?= 20000
bench-clients: ## memory, idle CPU and reconnects of gRPC clients; CLIENTS=4000
	go test ./test/perf -run '^$$' -bench 'Clients$$' -benchtime 1x -timeout 30m -clients $(CLIENTS)

bench-storm: CLIENTS ?= 15000
bench-storm: ## a killed node's clients reconnect; CLIENTS=3000 FLAGS='-victim follower -one-address'
	test/perf/storm -clients $(CLIENTS) $(FLAGS)

bench-flood: ## endless registrations against the state budget
	go test ./test/perf -run '^$$' -bench Flood -benchtime 1x $(FLAGS)

bench-link: ## two linked nodes with 100,000 instances each
	go test ./test/perf -run '^$$' -bench 'Link$$' -benchtime 1x -timeout 30m

bench-configs: ## the configuration service; RNACOS=PATH adds r-nacos
	ROLLCALL_TEST_RNACOS=$(RNACOS) scripts/bench-local.sh configs --duration 2s --turns 5 $(FLAGS)

bench-compare: ## the registry beside r-nacos; needs RNACOS=PATH
	$(if $(RNACOS),,$(error name an r-nacos binary: make bench-compare RNACOS=PATH))
	ROLLCALL_TEST_RNACOS=$(RNACOS) scripts/bench-local.sh compare --duration 3s --turns 5 --apps 2000 $(FLAGS)
