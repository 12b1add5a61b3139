# weft: one static binary. Everything here also works when pasted into a shell.
GO       ?= go
VERSION  ?= $(shell sed -n 's/^const release = "\(.*\)"/\1/p' cmd/weft/main.go)
LDFLAGS   = -s -w -X main.version=$(VERSION)
export CGO_ENABLED ?= 0
# With -trimpath, all targets and all clones share the build cache.
export GOFLAGS := $(strip $(filter-out -trimpath,$(GOFLAGS)) -trimpath)

.DEFAULT_GOAL := help
.PHONY: help build install package image docs test test-changed test-all test-status test-long race fault matrix soak fuzz lint generate check screenshots demo bench profile clean

help: ## print this list
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | awk -F'\t' '{printf "  make %-12s %s\n", $$1, $$2}'

build: ## build the static binary bin/weft
	$(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/weft ./cmd/weft

PREFIX ?= /usr/local
CHUNJUN_MODES = local standalone yarn-session yarn-perjob kubernetes-session kubernetes-application

# Completions and manual pages come from a weft that this machine can run.
install: build ## install binary, launchers of old tools, shell completions and manual pages below PREFIX=/usr/local
	install -D -m 755 bin/weft $(PREFIX)/bin/weft
	install -D -m 755 scripts/datax.py $(PREFIX)/share/weft/bin/datax.py
	install -m 755 scripts/flinkx $(PREFIX)/share/weft/bin/flinkx
	for name in start-chunjun $(CHUNJUN_MODES:%=chunjun-%.sh); do ln -sf flinkx $(PREFIX)/share/weft/bin/$$name; done
	ln -sf ../../../bin/weft $(PREFIX)/share/weft/bin/sqoop
	@mkdir -p $(PREFIX)/share/bash-completion/completions $(PREFIX)/share/zsh/site-functions $(PREFIX)/share/fish/vendor_completions.d
	env -u GOOS -u GOARCH $(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/weft-here ./cmd/weft
	bin/weft-here completion bash >$(PREFIX)/share/bash-completion/completions/weft
	bin/weft-here completion zsh >$(PREFIX)/share/zsh/site-functions/_weft
	bin/weft-here completion fish >$(PREFIX)/share/fish/vendor_completions.d/weft.fish
	bin/weft-here man $(PREFIX)/share/man/man1
	@rm bin/weft-here

package: ## build tar.gz, deb, rpm and wheels for Linux and macOS in dist/ (PLATFORMS=linux/amd64: only for these)
	scripts/package $(VERSION)

image: ## build the OCI image dist/weft-image.tar for amd64 and arm64 (CERTIFICATES=ca.pem: trust these authorities, too)
	env -u GOARCH $(GO) run ./scripts/image -version $(VERSION) $(if $(GOARCH),-goarch $(GOARCH)) $(if $(CERTIFICATES),-certificates $(CERTIFICATES))

docs: ## build the manual as a site with a search, in dist/site (needs Python 3)
	python3 -m venv bin/mkdocs
	bin/mkdocs/bin/pip install --quiet --requirement scripts/site/requirements.txt
	bin/mkdocs/bin/mkdocs build --config-file scripts/site/mkdocs.yml
	@echo 'to read it: python3 -m http.server --bind 127.0.0.1 --directory dist/site'

# test/repo/suite chooses the tests, shares their servers and prints their times. docs/internals/testing.md has the variables.
suite = $(GO) build -buildvcs=false -o bin/suite ./test/repo/suite && \
	exec bin/suite $(1) -folder '$(or $(PKG),.)' -part '$(PART)' -shard '$(SHARD)' $(if $(filter 1,$(RECORD)),-record) $(if $(filter 1,$(LIST)),-n) -- $(TESTFLAGS)

test: ## run the short tests, a sample of each feature, with MariaDB, PostgreSQL and YARN (PKG=plugins/mysql: one folder; TESTFLAGS=-count=1: more flags)
	@$(call suite,short)

test-changed: ## run the tests that uncommitted changes and the newest COMMITS=1 can affect; of the long ones, what fits into MINUTES=15
	@$(call suite,changed -commits $(or $(COMMITS),1) -minutes $(or $(MINUTES),15))

test-all: ## run all tests, with all servers, but not the suites that have passed on these files, here or in the gate (PKG as above; TESTFLAGS=-count=1: those too; SHARD=2/8: the second of eight equal shares)
	@$(call suite,all)

test-status: ## list the suites of test-all that have failed, and those that have not run
	@$(call suite,status)

test-long: ## run what make test leaves out (PART=core,race: only these parts, as in CI; LIST=1: only list the parts)
	@$(call suite,long)

race: ## run all tests of the engine and the plugins with the race detector (needs gcc); CI runs make test-long PART=race
	CGO_ENABLED=1 $(GO) test -race -tags long -timeout 30m -p 2 ./am/... ./client/internal/backend/... ./container/... ./internal/... ./plugins/... ./yarnrpc/...

fault: ## run the long fault tests: simulations (SEEDS=10000), random kills (KILLS=100), ApplicationMaster kills (MASTERS=30), runs on Kubernetes (ROUNDS=100); SECURE=1 runs all fault tests with Kerberos
ifdef SECURE
	$(GO) test -tags long -count=1 -timeout 0 -v ./test/clusters/fault -kerberos -skip WithKerberos
else
	$(GO) test -count=1 -timeout 0 -run TestSimulation ./am -seeds $(or $(SEEDS),10000)
	$(GO) test -count=1 -timeout 0 -run TestSimulation ./am/internal/feed/simulation -seeds $(or $(SEEDS),10000)
	$(GO) test -tags long -count=1 -timeout 0 -v -run 'TestKilledRuns|TestF05' ./test/clusters/fault -kills $(or $(KILLS),100) -masters $(or $(MASTERS),30)
	$(GO) test -tags long -count=1 -timeout 0 -v -run TestKilledPods ./test/clusters/kubernetes -rounds $(or $(ROUNDS),100)
endif

matrix: ## copy a table with all types from every reader to every writer
	$(GO) test -tags long -count=1 -timeout 0 -v ./test/copy/matrix -systems 0

soak: ## run jobs and inject a fault every 20 to 90 s (MINUTES=60)
	$(GO) test -tags long -count=1 -timeout 0 -v -run TestSoak ./test/clusters/fault -soak $(or $(MINUTES),60)m

fuzz: ## run every fuzz target (SECONDS_EACH=5)
	scripts/fuzz $(or $(SECONDS_EACH),5)

lint: ## check the coding rules, and run the linters of Go, Python and JavaScript
	$(GO) test -tags long -vet=off -count=1 -timeout 40m ./test/repo/lint

generate: ## update the generated files
	$(GO) generate ./...

check: build test-all race ## run build, test-all and race before a release

screenshots: ## take every page of weft ui in both languages into bin/screenshots, and renew those in docs/images
	$(GO) test -tags long -count=1 -timeout 0 ./test/browser -run TestTour -screenshots $(CURDIR)/bin/screenshots
	for picture in docs/images/ui-*.png; do cp bin/screenshots/$${picture##*/} $$picture; done

demo: ## load a MySQL database into Hive on a local YARN with Kerberos (SECURE=0: without Kerberos; KEEP=1: keep the servers for docs/clusters/mysql-to-hive.md; KUBERNETES=1: to S3 on a local Kubernetes)
	scripts/demo

bench: ## run the benchmarks of docs/topics/benchmarks.md (CASE=mysql or CASE=mysql/text: only these)
	scripts/bench $(if $(CASE),-only $(CASE))

profile: ## write the CPU profile of one case to bin/cpu.pprof (CASE=mysql/text)
	$(GO) build -tags profile -o bin/weft-profile ./cmd/weft
	$(GO) run ./test/bench -weft bin/weft-profile -rounds 1 -only $(or $(CASE),mysql/text) -profile bin/cpu.pprof
	$(GO) tool pprof -top -nodecount 20 bin/cpu.pprof

clean: ## remove bin/ and dist/
	rm -rf bin dist
