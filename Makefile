# make check is exactly what continuous integration runs.
.PHONY: check slow lint race fuzz golden bench bench-checker simulation-figures soak soak-engines soak-products soak-etcd soak-tests

check:
	.ci/run

# Both tiers of tests.
slow:
	WHITEWATER_SLOW=1 go test -timeout 0 ./...

lint:
	go tool -modfile=tools/go.mod staticcheck ./...

# All packages under the race detector; CI only has those that compile quickly.
race:
	go test -race -timeout 0 ./...

# Every fuzz test for a while: make fuzz FUZZTIME=5m PACKAGES=./history.
# Without a limit, Go spends up to a minute shrinking each new input.
FUZZTIME ?= 20s
PACKAGES ?= ./...
fuzz:
	@go list -f '{{.Dir}}' $(PACKAGES) | while read -r dir; do \
		grep -ho 'func Fuzz[A-Za-z0-9_]*' "$$dir"/*_test.go 2>/dev/null | cut -c6- | while read -r name; do \
			echo "== $$dir $$name"; \
			(cd "$$dir" && go test -run '^$$' -fuzz "^$$name$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1x .) || exit 1; \
		done || exit 1; \
	done

# Rewrite the golden files and the generated parts of the docs; look at the difference before you commit it.
golden:
	WHITEWATER_UPDATE=1 go test ./internal/dev/arch
	WHITEWATER_UPDATE=1 go test ./...
	git diff --stat

bench:
	go test -run '^$$' -bench . -benchmem ./...

# Each check's CPU time, and its peak heap above the history. With a million operations it takes
# ten minutes or more, and 8 GiB.
OPS ?= 1000000
bench-checker:
	{ WHITEWATER_BENCH_OPS=$(OPS) go test -run '^$$' -bench 'Checkers|Others|Judge' -benchtime 1x -timeout 0 ./checker; \
	go test -run '^$$' -bench Check -benchtime 1x -timeout 0 ./checker/internal/txn; } | tee /dev/stderr | awk -f checker/testdata/rows.awk

# Figures about exact replays and simulated searches. They take hours; call it again to go on.
simulation-figures:
	tools/simulations.sh

# A finding in one of the products doesn't keep etcd from being tested.
soak:
	$(MAKE) -k soak-engines soak-products soak-etcd

# SQLite, RocksDB, LMDB, and bbolt, and the java, node, and python3 in PATH: storms on a durable setting, and hunts in a weak one. It takes
# about an hour. This installs the current runtimes: micromamba create -p DIR -c conda-forge openjdk nodejs python
soak-engines:
	WHITEWATER_SLOW=1 WHITEWATER_SOAK=1 go test -v -timeout 0 -count 1 ./internal/dev/engines

# Consul, Vault, Nomad, and ZooKeeper: a positive control, ten default runs, and a hunt for each. It takes about two hours:
# make soak-products PRODUCTS=vault RUNS=3 BUDGET=5m
soak-products:
	tools/soak-products.sh

# Every workload with every kind of fault on the newest release of each etcd branch. It takes hours; call it again to go on
# where docs/maintainers/soak.tsv ends: make soak-etcd HOURS=2
soak-etcd:
	tools/soak.sh

# The tests that have random histories, with many more seeds.
soak-tests:
	WHITEWATER_SLOW=1 WHITEWATER_SOAK=1 go test -timeout 0 -count 1 ./...
