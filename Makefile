# Short names for what the scripts do; none of them is needed to build or test.

# Otherwise each node that runs inside a test lists its routes, which buries the result.
export GIN_MODE = release

.PHONY: build test check ci up down status bench bench-guard bench-scale generate upgrade-test faults faults-long faults-planted

build:
	scripts/build.sh

test:
	scripts/test.sh

# Before each commit; needs only Go. FLAGS go to go test, as in FLAGS=-count=1.
check:
	scripts/check.sh $(FLAGS)

ci:
	.ci/run

# Every check and benchmark in this file that needs no other registry; see docs/releasing.md.
.PHONY: release-check
release-check:
	scripts/release-check.sh $(ONLY)

# The race detector for every package; docs/testing.md says where CI has it.
.PHONY: test-race
test-race:
	ROLLCALL_RACE=1 scripts/test.sh

# All tests with their full sizes and rounds, two packages at a time. The nodes of test/e2e are the release binary, so
# there the race detector would only slow down the clients.
.PHONY: test-long
test-long:
	ROLLCALL_RACE=1 ROLLCALL_E2E=long ROLLCALL_TEST_PACKAGES=2 scripts/test.sh $$(go list ./... | grep -v '/test/e2e$$'); \
		status=$$?; ROLLCALL_RACE=0 ROLLCALL_E2E=long scripts/test.sh ./test/e2e && exit $$status

# Every fuzzer; CI runs six of them for two seconds each.
.PHONY: fuzz
FUZZ_TIME ?= 30s
fuzz:
	ROLLCALL_E2E=long ROLLCALL_FUZZ_TIME=$(FUZZ_TIME) .ci/run fuzz

up down status:
	scripts/cluster.sh $@

bench:
	go test -run '^$$' -bench . -benchmem ./registry ./fsm ./raftnode ./health ./httpapi

# Counts per request against their budgets, and a large registry under faults; see docs/performance.md.
bench-guard:
	go test ./test/perf -bench Guard -benchtime 1x

INSTANCES ?= 100000
NODES ?= 3
bench-scale:
	go test ./test/perf -bench Scale -benchtime 1x -instances $(INSTANCES) -nodes $(NODES)

# This tree and the commit in .ci/baseline, or $ROLLCALL_PREVIOUS, in short turns as both registries grow.
.PHONY: bench-beside
bench-beside:
	scripts/build.sh bin/rollcall
	scripts/build-baseline.sh bin/rollcall-baseline
	ROLLCALL_BINARY=$${ROLLCALL_BINARY:-$(CURDIR)/bin/rollcall} go test ./test/perf -run '^$$' -bench Beside -benchtime 1x -timeout 30m \
		-previous $(CURDIR)/bin/rollcall-baseline -instances $(INSTANCES) -nodes $(NODES)

# A large service changes for 500 gRPC subscribers; FLAGS='-previous BINARY' compares.
.PHONY: bench-rollout
bench-rollout:
	go test ./test/perf -run '^$$' -bench 'Rollout$$' -benchtime 1x $(FLAGS)

.PHONY: bench-hot bench-elections
bench-hot:
	go test ./test/perf -bench HotService -benchtime 1x

# Reads on another node after each write, between distant nodes.
.PHONY: bench-distance
ROUND_TRIP ?= 20ms
bench-distance:
	go test ./test/perf -run '^$$' -bench Distance -benchtime 1x -round-trip $(ROUND_TRIP)

# Time and memory for hostile YAML, and for manifests of 10,000 and 100,000 instances.
.PHONY: bench-input
bench-input:
	go test ./test/perf -run '^$$' -bench 'Input$$' -benchtime 3x

.PHONY: bench-flood
bench-flood:
	go test ./test/perf -run '^$$' -bench Flood -benchtime 1x $(FLAGS)

# Memory, idle CPU and the time to reconnect for CLIENTS gRPC clients and a tenth of them.
.PHONY: bench-clients
bench-clients: CLIENTS ?= 20000
bench-clients:
	go test ./test/perf -run '^$$' -bench 'Clients$$' -benchtime 1x -timeout 30m -clients $(CLIENTS)

# A node is killed and its share of CLIENTS gRPC clients reconnect at once, while 200 applications start; FLAGS='-victim follower -one-address -profiles DIR'.
.PHONY: bench-storm
bench-storm: CLIENTS ?= 15000
bench-storm:
	test/perf/storm -clients $(CLIENTS) $(FLAGS)

# CLIENTS gRPC clients start from nothing while another service's pushes are timed; FLAGS='-shuffle-starts -profiles DIR'.
.PHONY: bench-fleet
bench-fleet: CLIENTS ?= 10000
bench-fleet:
	go test ./test/perf -run '^$$' -bench 'Fleet$$' -benchtime 1x -timeout 30m -clients $(CLIENTS) $(FLAGS)

# Light churn under ever new names, and how fast each node grows; FLAGS='-pace 2 -sample-every 10s'.
.PHONY: bench-soak
bench-soak: DURATION ?= 1h
bench-soak:
	go test ./test/perf -run '^$$' -bench 'Soak$$' -benchtime 1x -timeout 0 -soak $(DURATION) $(FLAGS)

# The same churn in virtual time. Fails unless the live heap levels off.
.PHONY: churn-test
churn-test: VIRTUAL ?= 90m
churn-test:
	GOMAXPROCS=1 scripts/test.sh ./test/perf -count 1 -v -run 'TestSoak$$' -timeout 0 -virtual -soak $(VIRTUAL) -sample-every 5m $(FLAGS)

# Writes with 0, 2 and 10 ms added to every disk sync; FLAGS='-sync-delays 5ms -writers 16'. Needs strace.
.PHONY: bench-slow-disk
bench-slow-disk:
	go test ./test/perf -run '^$$' -bench 'SlowDisk$$' -benchtime 1x -timeout 30m $(FLAGS)

# Threads on one connection beside as many connections, for this tree and the commit in .ci/baseline. Needs strace.
.PHONY: bench-threads
bench-threads:
	scripts/build-baseline.sh bin/rollcall-baseline
	go test ./test/perf -run '^$$' -bench 'Threads$$' -benchtime 1x -timeout 30m -previous $(CURDIR)/bin/rollcall-baseline

# The overview and a graph with 100,000 subscriptions, and the cost of open consoles.
.PHONY: bench-problems
bench-problems:
	go test ./test/perf -run '^$$' -bench 'Problems$$' -benchtime 1x -timeout 30m

# What a standing drain over 100,000 instances costs other writes, and what the most drains and fallbacks cost a registration and a list.
.PHONY: bench-standing
bench-standing:
	go test ./test/perf -run '^$$' -bench 'StandingDrain|Fallback' -benchtime 1x -timeout 30m

# Two linked nodes with 100,000 instances each: the first copy, the delay of a removal, and memory.
.PHONY: bench-link
bench-link:
	go test ./test/perf -run '^$$' -bench 'Link$$' -benchtime 1x -timeout 30m

bench-elections:
	go test ./test/perf -bench Elections -benchtime 1x -timeout 30m

# This tree beside the commit in .ci/baseline, or $ROLLCALL_BINARY beside $ROLLCALL_PREVIOUS.
.PHONY: bench-restart bench-kill bench-restore
bench-restart: BENCH = RollingRestart
bench-kill: BENCH = LeaderKill
bench-restore: BENCH = Restore
bench-restart bench-kill bench-restore:
	scripts/build.sh bin/rollcall
	scripts/build-baseline.sh bin/rollcall-baseline
	ROLLCALL_BINARY=$${ROLLCALL_BINARY:-$(CURDIR)/bin/rollcall} go test ./test/perf -bench '$(BENCH)$$' -benchtime 1x -timeout 30m \
		-previous $(CURDIR)/bin/rollcall-baseline -instances $(INSTANCES) $(FLAGS)

# The configuration service on three nodes; RNACOS=PATH adds three nodes of r-nacos, in turns.
.PHONY: bench-configs
RNACOS ?= $(ROLLCALL_TEST_RNACOS)
bench-configs:
	ROLLCALL_TEST_RNACOS=$(RNACOS) scripts/bench-local.sh configs --duration 2s --turns 5 $(FLAGS)

# The registry on three nodes, in turns with three nodes of r-nacos. Needs RNACOS=PATH.
.PHONY: bench-compare
bench-compare:
	$(if $(RNACOS),,$(error name an r-nacos binary: make bench-compare RNACOS=PATH))
	ROLLCALL_TEST_RNACOS=$(RNACOS) scripts/bench-local.sh compare --duration 3s --turns 5 --apps 2000 $(FLAGS)

# The syntax check beside Spring's own loaders; FLAGS='-seed 2 -slips 5000 -v'. Needs a JDK and Maven.
.PHONY: syntax-check
syntax-check:
	test/syntax/run $(FLAGS)

# The time until serve --dev is ready with 100 configurations.
.PHONY: bench-dev
bench-dev:
	scripts/test.sh ./cmd/rollcall -run '^$$' -bench DevStart -benchtime 20x

# Compiles and links for macOS and Windows; CI only checks the types.
.PHONY: cross-compile
cross-compile:
	test/platforms/compile

# Three arm64 nodes under QEMU; the Windows binary under Wine. Each script says what it needs.
.PHONY: arm64-test windows-test
arm64-test windows-test:
	test/platforms/$(@:-test=)

# Needs r-nacos.
.PHONY: rnacos-test
rnacos-test:
	go test -tags rnacos -count 1 -v -run TestRNacos ./cmd/rollcall/internal/migrate

# Needs haproxy.
.PHONY: dns-haproxy
dns-haproxy:
	test/deploy/dns-haproxy

# Needs MariaDB and PostgreSQL.
.PHONY: dump-test
dump-test:
	test/sqldump/run
	test/sqldump/postgres

# Need rclone and sslscan.
.PHONY: s3-test tls-scan
s3-test:
	test/s3/run

tls-scan:
	test/tlsscan/run

# Each script says what it needs.
.PHONY: deploy-test
deploy-test:
	ROLLCALL_E2E=long .ci/run deploy
	test/deploy/pods
	test/deploy/kubernetes
	test/deploy/systemd-order

# The Helm chart and the commands of its README against a real API server; `test/deploy/kubernetes prepare` installs one.
.PHONY: kubernetes-test
kubernetes-test:
	test/deploy/kubernetes

# protoc finds its plug-ins in PATH. `go tool` would ignore the build flags, and compile the standard library once more.
generate:
	go build -o bin/protoc/ google.golang.org/protobuf/cmd/protoc-gen-go google.golang.org/grpc/cmd/protoc-gen-go-grpc
	PATH="$(CURDIR)/bin/protoc:$$PATH" go generate ./internal/...

# A rolling upgrade and downgrade under load, from each release in .ci/releases, and from feature level 1.
upgrade-test:
	for version in $$(cut -d ' ' -f 1 .ci/releases); do ROLLCALL_E2E=long test/upgrade/run $$version || exit; done
	test/upgrade/run oldest

# The exported Go API against those releases, and linters on the scripts added since test/lint/since.
.PHONY: apidiff lint
apidiff:
	test/apidiff/run

lint:
	test/lint/run

# The proof under fault: a table of what was tried and what held; docs/faults.md explains it.
faults:
	scripts/faults.sh

faults-long:
	scripts/faults.sh long

faults-planted:
	scripts/faults.sh planted

# Faults during operations, by seed: as many schedules as fit in DURATION, or the seeds of CI. Needs root.
.PHONY: robustness robustness-ci
robustness: DURATION ?= 45m
robustness:
	test/robustness/run -for $(DURATION)

robustness-ci:
	test/robustness/run

# A power cut after every system call of the log stores and of a whole node. Needs strace.
.PHONY: power-cuts
power-cuts:
	test/powercut/run

# Whole nodes and their clients under seeded faults, in virtual time; FLAGS='-first-seed 1001' plays new seeds. See docs/faults.md.
.PHONY: simulate
simulate: SEEDS ?= 1000
simulate:
	scripts/test.sh ./cmd/rollcall/internal/simulation -count 1 -v -timeout 0 -run TestSimulation -seeds $(SEEDS) $(FLAGS)

# 500 drains that wait for 200 consumers which come and go, in virtual time; FLAGS='-first-seed 2' plays another day.
.PHONY: ordinary-day
ordinary-day:
	GOMAXPROCS=1 scripts/test.sh ./cmd/rollcall/internal/simulation -count 1 -v -timeout 0 -run TestOrdinaryDay -waits 500 -consumers 200 -rollout-pause 3m $(FLAGS)

# Every HTTP route with the costliest bodies at its full size limit.
.PHONY: route-memory
route-memory:
	ROLLCALL_E2E=long scripts/test.sh ./server -run '^TestEveryRoute_Reserves'

# The costliest requests against three full nodes of 450 MiB, for five minutes; FLAGS='-for 45s -shapes grpc-*'. See docs/testing.md.
.PHONY: flood
flood:
	[ -n "$$ROLLCALL_BINARY" ] || scripts/build.sh bin/rollcall
	set -f; ROLLCALL_BINARY=$${ROLLCALL_BINARY:-$(CURDIR)/bin/rollcall} go test ./test/internal/flood -run '^$$' -bench Requests -benchtime 1x -timeout 0 $(FLAGS)

# Unmodified SDKs through faults: for half an hour, and against planted faults. See test/compat/README.md.
.PHONY: fleet-long fleet-planted rollout-test
fleet-long:
	test/compat/run fleet -for 30m

fleet-planted:
	test/compat/planted/run

# Every runbook with three seeds, under running Java and Dubbo applications. See test/compat/README.md.
.PHONY: drills
drills:
	test/compat/run drills -seeds 3 $(FLAGS)

# 300 unmodified SDK clients through a rolling restart and `rollcall clients rebalance`.
.PHONY: rebalance-test
rebalance-test:
	test/compat/run rebalance

# Java clients with only `endpoint` while all nodes are replaced; Java 3.2's errors for features that are not served.
.PHONY: endpoint-test unserved-test
endpoint-test unserved-test:
	test/compat/run $(@:-test=)

# MCP servers and agents with the SDKs and frameworks that register them; 400 Python clients through five outages.
.PHONY: ai-test
ai-test:
	test/compat/run ai
	test/compat/run ai -reconnect 400

# SDKs with a password from an LDAP directory, through the ends of their tokens.
.PHONY: directory-test
directory-test:
	test/compat/run directory -renewals

# The Java, Go and Python SDKs against a list that is too large for them.
.PHONY: oversized-test
oversized-test:
	test/compat/run grpc -only oversized

# Each kind of refusal with the Java, Go and Python SDKs, at their start and after a reconnect.
.PHONY: refusals-test
refusals-test:
	test/compat/run refusals $(FLAGS)

# Spring Cloud calls through a rollout of the providers and a restart of every node.
rollout-test:
	test/deploy/spring-cloud-rollout

# The Java SDKs and the console through nginx and HAProxy, set up as in docs/proxies.md.
.PHONY: proxy-test
proxy-test:
	test/console/run prepare
	test/console/run proxies

# The console with 10,000 configurations, and with one of 1 MiB.
.PHONY: console-configs
console-configs:
	test/console/run prepare
	test/console/run configs

# 100,000 publishes to twenty keys with a budget of 32 MiB, and how many instances still fit.
.PHONY: history-budget
history-budget:
	go test ./internal/limits/admission -v -run TestHistory_LeavesRoomForInstances -timeout 30m -full-size

# The model of configuration plans with many seeds; CI plays four.
.PHONY: plan-model
plan-model:
	go test ./test/integration/configsgrpc -run TestPlans -plan-seeds 100

# The console in daily work: secrets, batches, imports, searches, history, a phone, Chinese.
.PHONY: console-daily
console-daily:
	test/console/run prepare
	test/console/run daily
