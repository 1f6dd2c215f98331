module github.com/whitewater-kv/whitewater/examples/stores/nats/client

go 1.26.0

require (
	github.com/nats-io/nats.go v1.56.0
	github.com/whitewater-kv/whitewater v0.0.0
)

require (
	github.com/klauspost/compress v1.20.3 // indirect
	github.com/nats-io/nkeys v0.4.16 // indirect
	github.com/nats-io/nuid v1.0.1 // indirect
	golang.org/x/crypto v0.58.0 // indirect
	golang.org/x/sys v0.50.0 // indirect
)

replace github.com/whitewater-kv/whitewater => ../../../..
