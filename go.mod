module github.com/rollcall-io/rollcall

go 1.27.0

require (
	// Encrypted backups, in a format that `age -d` opens.
	filippo.io/age v1.4.0
	// Rotation of the audit log. It is the maintained fork of lumberjack, and its goroutine ends with Close.
	github.com/DeRuina/timberjack v1.4.11
	// The memory limit of cgroups v1 and v2, and of the machine.
	github.com/KimMachineGun/automemlimit v1.0.2
	// Tests: checks that histories are linearizable.
	github.com/anishathalye/porcupine v1.3.1
	// Unified diffs of configurations, with the algorithm of gopls.
	github.com/aymanbagabas/go-udiff v0.4.2
	// Tests: reads the .proto files with which the codec is compared.
	github.com/bufbuild/protocompile v0.14.1
	// Sign-in through OpenID Connect: discovery, keys and ID tokens.
	github.com/coreos/go-oidc/v3 v3.22.0
	// sd_notify.
	github.com/coreos/go-systemd/v22 v22.8.0
	// The OpenAPI document and request validation of /api/v1, from the handlers' types.
	github.com/danielgtaylor/huma/v2 v2.42.0
	// Sizes such as 512MiB.
	github.com/dustin/go-humanize v1.1.0
	// Tests: an independent check of the OpenAPI document.
	github.com/getkin/kin-openapi v0.154.0
	// HTTP routing.
	github.com/gin-gonic/gin v1.13.0
	// Tests: signs ID tokens. go-oidc uses it already.
	github.com/go-jose/go-jose/v4 v4.1.9
	// Sign-in through LDAP: the protocol, filters and DNs.
	github.com/go-ldap/ldap/v3 v3.4.15
	// Probes of MySQL hosts, which log in over the real protocol.
	github.com/go-sql-driver/mysql v1.11.0
	// Ids of namespaces and MCP servers.
	github.com/google/uuid v1.6.0
	// Logging, shared with Raft.
	github.com/hashicorp/go-hclog v1.6.3
	// Consensus. v1.8.0 does not build together with raft-boltdb v2.3.1.
	github.com/hashicorp/raft v1.7.3
	// Raft's log and stable store in bbolt.
	github.com/hashicorp/raft-boltdb/v2 v2.3.1
	// Its segment package frames the write-ahead log and recovers torn writes.
	github.com/hashicorp/raft-wal v0.4.2
	// zstd for snapshots.
	github.com/klauspost/compress v1.21.1
	// DNS messages and their server.
	github.com/miekg/dns v1.1.76
	// Backups to S3-compatible storage: signatures, multipart uploads and sources of credentials.
	github.com/minio/minio-go/v7 v7.4.1
	// The syntax check of TOML configurations. gin links it already.
	github.com/pelletier/go-toml/v2 v2.4.3
	// Metrics.
	github.com/prometheus/client_golang v1.25.0
	// The types of gathered metrics, which doctor and debug read.
	github.com/prometheus/client_model v0.6.3
	// The text format of metrics, for doctor and debug.
	github.com/prometheus/common v0.75.0
	// The machine's load in Nacos' node routes.
	github.com/prometheus/procfs v0.23.0
	// Tests: checks responses against their schemas.
	github.com/santhosh-tekuri/jsonschema/v6 v6.0.3
	// The command line.
	github.com/spf13/cobra v1.10.2
	// The flags of the command line.
	github.com/spf13/pflag v1.1.0
	// Signs webhooks, and verifies them in tests.
	github.com/standard-webhooks/standard-webhooks/libraries v1.4.2
	// The ordered, copy-on-write tree of configurations.
	github.com/tidwall/btree v1.8.2
	// The file raft.db.
	go.etcd.io/bbolt v1.5.1
	// Traces: propagation and attributes.
	go.opentelemetry.io/otel v1.48.0
	// Traces: the OTLP exporter.
	go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp v1.48.0
	// Traces: sampling and batching.
	go.opentelemetry.io/otel/sdk v1.48.0
	// Traces: spans.
	go.opentelemetry.io/otel/trace v1.48.0
	// Tests: decodes exported spans.
	go.opentelemetry.io/proto/otlp v1.12.0
	// Tests: finds leaked goroutines.
	go.uber.org/goleak v1.3.0
	// Settings, manifests and Nacos' zip metadata. v3 refuses {ip: ::1}.
	go.yaml.in/yaml/v4 v4.0.0
	// bcrypt for passwords.
	golang.org/x/crypto v0.62.0
	// Public root certificates where the system has none. Update it for each release.
	golang.org/x/crypto/x509roots/fallback v0.0.0-20261222204925-9fdfd382df7f
	// The SemVer order of the versions of MCP servers and agents.
	golang.org/x/mod v0.44.0
	// The connection limit of DNS, the syntax of HTTP header fields, and the frames that refuse gRPC in plain text.
	golang.org/x/net v0.65.0
	// Sign-in through OpenID Connect: the code flow with PKCE.
	golang.org/x/oauth2 v0.38.0
	// errgroup, semaphore and singleflight.
	golang.org/x/sync v0.25.0
	// What package syscall lacks, such as a timeout for peers' sockets, and network namespaces in tests.
	golang.org/x/sys v0.51.0
	// Password prompts without echo.
	golang.org/x/term v0.49.0
	// UTF-16 files, charsets that a request may name, the width of table cells, and the spellings of a user's name.
	golang.org/x/text v0.45.0
	// Rate limits, such as that of import and compare.
	golang.org/x/time v0.16.0
	// Tests: loads packages for the checks of imports and types.
	golang.org/x/tools v0.54.0
	// Calls between nodes, and the gRPC port of Nacos 2. internal/grpcapi/internal/wire calls private methods of its server stream,
	// and depends on when it frees a buffer. For an update, read the changes to its internal/transport, set builtFor in
	// internal/grpcapi/internal/wire/check.go, and run `make flood`.
	google.golang.org/grpc v1.86.0
	// The messages of gRPC, and the wire format of log entries and snapshots.
	google.golang.org/protobuf v1.36.12
	// Tests: properties.
	pgregory.net/rapid v1.3.0
)

require (
	filippo.io/edwards25519 v1.2.0 // indirect
	filippo.io/hpke v0.4.0 // indirect
	github.com/Azure/go-ntlmssp v0.1.1 // indirect
	github.com/BurntSushi/toml v1.6.0 // indirect
	github.com/armon/go-metrics v0.4.1 // indirect
	github.com/beorn7/perks v1.0.1 // indirect
	github.com/boltdb/bolt v1.3.1 // indirect
	github.com/bytedance/gopkg v0.1.4 // indirect
	github.com/bytedance/sonic v1.16.0 // indirect
	github.com/bytedance/sonic/loader v0.5.3 // indirect
	github.com/cenkalti/backoff/v7 v7.1.5 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/cloudwego/base64x v0.1.7 // indirect
	github.com/fatih/color v1.19.0 // indirect
	github.com/gabriel-vasile/mimetype v1.4.17 // indirect
	github.com/gin-contrib/sse v1.3.0 // indirect
	github.com/go-asn1-ber/asn1-ber v1.5.8 // indirect
	github.com/go-logr/logr v1.4.4 // indirect
	github.com/go-logr/stdr v1.2.2 // indirect
	github.com/go-openapi/jsonpointer v0.22.5 // indirect
	github.com/go-openapi/swag/jsonname v0.25.5 // indirect
	github.com/go-playground/locales v0.14.3 // indirect
	github.com/go-playground/universal-translator v0.18.3 // indirect
	github.com/go-playground/validator/v10 v10.30.6 // indirect
	github.com/goccy/go-json v0.12.0 // indirect
	github.com/goccy/go-yaml v1.19.2 // indirect
	github.com/grpc-ecosystem/grpc-gateway/v2 v2.35.0 // indirect
	github.com/hashicorp/go-immutable-radix v1.3.0 // indirect
	github.com/hashicorp/go-metrics v0.5.4 // indirect
	github.com/hashicorp/go-msgpack/v2 v2.1.2 // indirect
	github.com/hashicorp/golang-lru v0.5.4 // indirect
	github.com/inconshreveable/mousetrap v1.1.0 // indirect
	github.com/json-iterator/go v1.1.12 // indirect
	github.com/klauspost/cpuid/v2 v2.4.2 // indirect
	github.com/klauspost/crc32 v1.3.0 // indirect
	github.com/kylelemons/godebug v1.1.0 // indirect
	github.com/leodido/go-urn v1.5.0 // indirect
	github.com/mattn/go-colorable v0.1.17 // indirect
	github.com/mattn/go-isatty v0.0.24 // indirect
	github.com/minio/crc64nvme v1.1.1 // indirect
	github.com/minio/md5-simd v1.1.2 // indirect
	github.com/modern-go/concurrent v0.0.0-20180306012644-bacd9c7ef1dd // indirect
	github.com/modern-go/reflect2 v1.0.2 // indirect
	github.com/munnerz/goautoneg v0.0.0-20191010083416-a7dc8b61c822 // indirect
	github.com/pandatix/go-abnf v0.5.5 // indirect
	github.com/pbnjay/memory v0.0.0-20210728143218-7b4eea64cf58 // indirect
	github.com/philhofer/fwd v1.2.1 // indirect
	github.com/quic-go/qpack v0.6.0 // indirect
	github.com/quic-go/quic-go v0.67.0 // indirect
	github.com/rs/xid v1.6.0 // indirect
	github.com/tinylib/msgp v1.6.5 // indirect
	github.com/twitchyliquid64/golang-asm v0.15.1 // indirect
	github.com/ugorji/go/codec v1.3.2 // indirect
	github.com/zeebo/xxh3 v1.2.1 // indirect
	go.mongodb.org/mongo-driver/v2 v2.11.0 // indirect
	go.opentelemetry.io/auto/sdk v1.2.2 // indirect
	go.opentelemetry.io/otel/exporters/otlp/otlptrace v1.48.0 // indirect
	go.opentelemetry.io/otel/log v1.48.0 // indirect
	go.opentelemetry.io/otel/metric v1.48.0 // indirect
	go.yaml.in/yaml/v3 v3.0.6 // indirect
	golang.org/x/arch v0.33.0 // indirect
	golang.org/x/exp/typeparams v0.0.0-20260811152304-ee035b5b010f // indirect
	google.golang.org/genproto/googleapis/api v0.0.0-20261214173527-5f09e1c32006 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20261208174415-ec42e8b014cb // indirect
	google.golang.org/grpc/cmd/protoc-gen-go-grpc v1.6.2 // indirect
	gopkg.in/ini.v1 v1.68.0 // indirect
	honnef.co/go/tools v0.8.2 // indirect
)

tool (
	google.golang.org/grpc/cmd/protoc-gen-go-grpc
	google.golang.org/protobuf/cmd/protoc-gen-go
	honnef.co/go/tools/cmd/staticcheck
)
