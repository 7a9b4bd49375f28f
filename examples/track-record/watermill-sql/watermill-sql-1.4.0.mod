module watermill

go 1.24

require (
	github.com/ThreeDotsLabs/watermill v1.2.0
	github.com/ThreeDotsLabs/watermill-sql/v3 v3.1.0
	github.com/lib/pq v1.10.9
)

require (
	github.com/google/uuid v1.3.0 // indirect
	github.com/lithammer/shortuuid/v3 v3.0.7 // indirect
	github.com/oklog/ulid v1.3.1 // indirect
	github.com/pkg/errors v0.9.1 // indirect
)

replace github.com/ThreeDotsLabs/watermill-sql/v3 => github.com/ThreeDotsLabs/watermill-sql v1.4.0
