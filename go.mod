module lostreply

go 1.27.0

toolchain go1.27.5

require (
	github.com/agnivade/levenshtein v1.2.2 // the nearest valid word in an error
	github.com/alecthomas/kong v1.17.0 // the command line and its help
	github.com/aws/aws-sdk-go-v2/service/sqs v1.55.6 // a client of SQS, in tests
	github.com/aymanbagabas/go-udiff v0.4.2 // differences, line by line
	github.com/bufbuild/protocompile v0.14.1 // reads .proto files
	github.com/compose-spec/compose-go/v2 v2.18.0 // reads Compose and .env files
	github.com/cyphar/filepath-securejoin v0.7.0 // keeps the paths of an image inside its folder
	github.com/emersion/go-sasl v0.0.0-20241020182733-b788ff22d5a6 // logins at the fake mail server
	github.com/emersion/go-smtp v0.26.1 // the fake mail server
	github.com/fatih/color v1.19.0 // colours on a terminal
	github.com/fergusstrange/embedded-postgres v1.34.0 // downloads PostgreSQL
	github.com/getkin/kin-openapi v0.154.0 // reads OpenAPI descriptions
	github.com/go-sql-driver/mysql v1.11.0 // MySQL's driver
	github.com/gofrs/flock v0.13.2 // file locks that end with their process
	github.com/gomodule/redigo v1.9.3 // a client of Redis, in tests
	github.com/google/go-cmp v0.7.0 // readable differences in tests
	github.com/google/go-containerregistry v0.22.1 // reads images from registries and archives
	github.com/google/nftables v0.3.0 // the rules of private networks
	github.com/google/renameio/v2 v2.0.2 // replaces a report only once the new one is complete
	github.com/jackc/pgx/v5 v5.14.1 // PostgreSQL's driver and protocol
	github.com/johannesboyne/gofakes3 v1.4.0 // the fake of S3
	github.com/jsimonetti/rtnetlink/v2 v2.3.0 // the addresses and routes of private networks
	github.com/jstemmer/go-junit-report/v2 v2.1.0 // JUnit XML
	github.com/mdlayher/netlink v1.11.2 // an option of these routes that rtnetlink lacks
	github.com/moby/sys/mountinfo v0.8.0 // lists the mounts that a sandbox must show
	github.com/moby/sys/user v0.5.1 // finds the user of an image
	github.com/ncruces/go-sqlite3 v0.39.1 // SQLite without cgo
	github.com/rabbitmq/amqp091-go v1.17.0 // a client of RabbitMQ, in tests
	github.com/rogpeppe/go-internal v1.16.0 // tests that are scripts
	github.com/santhosh-tekuri/jsonschema/v6 v6.0.3 // checks the published JSON Schema, in tests
	github.com/sirupsen/logrus v1.10.3 // only to turn off the warnings of compose-go
	github.com/twmb/franz-go v1.22.6 // Kafka's records and errors
	github.com/twmb/franz-go/pkg/kfake v0.0.0-20260918054303-01f206a7e32c // a Kafka in Go
	github.com/twmb/franz-go/pkg/kmsg v1.15.3 // Kafka's protocol
	github.com/willabides/kongplete v0.4.0 // completion in shells
	go.mongodb.org/mongo-driver/v2 v2.11.0 // MongoDB's documents and protocol
	go.yaml.in/yaml/v3 v3.0.6 // YAML with positions; continues the archived gopkg.in/yaml.v3
	golang.org/x/net v0.65.0 // DNS and HTTP/2
	golang.org/x/sync v0.25.0 // groups of goroutines with one error
	golang.org/x/sys v0.51.0 // Linux calls for processes and namespaces
	golang.org/x/term v0.49.0 // whether output goes to a terminal, and how wide it is
	golang.org/x/text v0.45.0 // how many digits a currency has, and .env files in UTF-16
	google.golang.org/grpc v1.86.0 // a gRPC client, in tests
	google.golang.org/protobuf v1.36.12 // gRPC messages as JSON
	pgregory.net/rapid v1.3.0 // property tests
	software.sslmate.com/src/go-pkcs12 v0.8.0 // certificates for Java; continues the frozen golang.org/x/crypto/pkcs12
)

require (
	filippo.io/edwards25519 v1.2.0 // indirect
	github.com/aws/aws-sdk-go-v2 v1.51.5 // indirect
	github.com/aws/aws-sdk-go-v2/internal/configsources v1.5.23 // indirect
	github.com/aws/aws-sdk-go-v2/internal/endpoints/v2 v2.8.23 // indirect
	github.com/aws/smithy-go v1.33.1 // indirect
	github.com/distribution/reference v0.6.0 // indirect
	github.com/docker/cli v29.7.2+incompatible // indirect
	github.com/docker/docker-credential-helpers v0.9.3 // indirect
	github.com/docker/go-connections v0.7.0 // indirect
	github.com/go-openapi/jsonpointer v0.22.5 // indirect
	github.com/go-openapi/swag/jsonname v0.25.5 // indirect
	github.com/go-viper/mapstructure/v2 v2.4.0 // indirect
	github.com/hashicorp/errwrap v1.1.0 // indirect
	github.com/hashicorp/go-multierror v1.1.1 // indirect
	github.com/jackc/pgpassfile v1.0.0 // indirect
	github.com/jackc/pgservicefile v0.0.0-20240606120523-5a60cdf6a761 // indirect
	github.com/jackc/puddle/v2 v2.2.4 // indirect
	github.com/klauspost/compress v1.21.0 // indirect
	github.com/lib/pq v1.10.9 // indirect
	github.com/mattn/go-colorable v0.1.14 // indirect
	github.com/mattn/go-isatty v0.0.20 // indirect
	github.com/mattn/go-shellwords v1.0.12 // indirect
	github.com/mdlayher/socket v0.6.0 // indirect
	github.com/ncruces/go-sqlite3-wasm/v6 v6.9.35500 // indirect
	github.com/ncruces/julianday v1.0.0 // indirect
	github.com/opencontainers/go-digest v1.0.0 // indirect
	github.com/opencontainers/image-spec v1.1.1 // indirect
	github.com/pierrec/lz4/v4 v4.2.1 // indirect
	github.com/posener/complete v1.2.3 // indirect
	github.com/riywo/loginshell v0.0.0-20200815045211-7d26008be1ab // indirect
	github.com/ryszard/goskiplist v0.0.0-20150312221310-2dfbae5fcf46 // indirect
	github.com/xdg-go/scram v1.4.0 // indirect
	github.com/xdg-go/stringprep v1.0.4 // indirect
	github.com/xhit/go-str2duration/v2 v2.1.0 // indirect
	github.com/xi2/xz v0.0.0-20171230120015-48954b6210f8 // indirect
	github.com/youmark/pkcs8 v0.0.0-20240726163527-a2c0da244d78 // indirect
	go.shabbyrobe.org/gocovmerge v0.0.0-20230507111327-fa4f82cfbf4d // indirect
	go.yaml.in/yaml/v4 v4.0.0 // indirect
	golang.org/x/crypto v0.62.0 // indirect
	golang.org/x/tools v0.54.0 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20261123191846-1e707ab9fbc2 // indirect
)
