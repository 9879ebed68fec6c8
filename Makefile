# Everything that can be done here, once. `make` alone lists it.

# CI builds outside the checkout, so that the next run finds what this one compiled.
ifdef CI
export CARGO_TARGET_DIR ?= $(HOME)/.cache/carrel/target
# A checkout at another path compiles its own crates anew: what is kept between edits would only fill the cache.
export CARGO_INCREMENTAL ?= 0
# Clippy can also generate code. So one compilation serves the lints and the tests. `cargo clippy` passes on its
# arguments in this variable, too.
export RUSTC_WORKSPACE_WRAPPER ?= clippy-driver
export CLIPPY_ARGS ?= --deny__CLIPPY_HACKERY__warnings
lint = cargo test --workspace --all-targets --locked --no-run
else
lint = cargo clippy --workspace --all-targets --locked -- --deny warnings
endif

# Debian packages. Says nothing but what went wrong.
install = $$(test "$$(id -u)" = 0 || echo sudo) sh -c 'apt-get update -qq && \
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $(1)' >/dev/null

.DEFAULT_GOAL := help
.PHONY: help run test upgrade freeze chaos sim mutants build page page-hours api pictures verify fix deps deps-build deps-e2e deps-lint deps-pg deps-go deps-directories figures bench-peers dashboards images load e2e fuzz nightly outside package test-packages deps-outside deps-package
# Two installations at once would wait for each other's lock, and Cargo uses every core by itself.
.NOTPARALLEL:

help: ## This list
	@grep -E '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:[^#]*## /\t/' | expand -t 15

run: deps-build $(if $(filter --postgres,$(ARGS)),deps-pg) ## A whole library on this machine: three replicas, the sample campus, one account per role
	cargo run --release --locked --bin carrel -- demo $(ARGS)

# MEANWHILE is a command for the processor time in which tests wait. It ends before the page's tests, which measure speed.
test: deps ## Every test: real processes, a real Postgres (DATABASE_URL names one to use), a real browser
	$(if $(MEANWHILE),nice -n 19 $(MEANWHILE) &) cargo test --workspace --locked; status=$$?; wait; exit $$status
	node/web/tests/run.sh
	node/clients/run.sh
	node/outside/run.sh

upgrade: deps ## Three nodes of the last release, replaced with this program and back under load; no call may fail
	program=$${CARREL_RELEASED_PROGRAM:-$$(node/tests/released/build.sh carrel)/carrel} && \
	CARREL_RELEASED_PROGRAM=$$program cargo test --locked --package carrel-node --test chaos -- \
	  --ignored --exact --nocapture a_release_is_upgraded_and_returns_without_a_failed_call

freeze: deps ## Keeps what a new release offers, stores and sends: RELEASE=0.2.0; docs/releases.md says when
	node/tests/released/freeze.sh $(RELEASE)

chaos: deps ## Ten minutes of faults on real processes, kept in docs/reports/chaos.md; CARREL_CHAOS_SEED=n repeats a run
	sh node/benches/figures.sh chaos

sim: deps-build ## Seeds in virtual time, kept in docs/reports/simulation.md; SEEDS=0..20000, or any others
	cargo run --profile simulation --locked --package carrel-simulation -- \
	  --seeds $(or $(SEEDS),0..20000) --report docs/reports/simulation.md

mutants: deps-build ## Which planted bugs the simulation finds, and after how many seeds: docs/reports/planted-bugs.md
	cargo run --profile simulation --locked --package carrel-simulation --features planted-bugs -- \
	  --mutants --report docs/reports/planted-bugs.md

build: deps-build ## The programs: carrel and carrel-operator, in target/release
	cargo build --release --locked

page: ## The page, from node/web/src into node/web/dist, where it is committed; needs Node and npm
	node/web/install.sh node/web && cd node/web && npm run --silent build

page-hours: ## The page's tests at the hours when a day begins and ends; needs the program built
	set -e; for hour in 0 12 22 23; do CARREL_PAGE_LONG=1 CARREL_PAGE_HOUR=$$hour node/web/tests/run.sh; done

api: ## Random requests to every method of the JSON API, by schemathesis; needs the program built
	CARREL_CLIENTS_LONG=1 node/clients/run.sh

pictures: ## The page as it looks, into docs/pictures, in a real browser; needs the program built
	PICTURES=1 node/web/tests/run.sh

images: build ## localhost/carrel and localhost/carrel-postgres, with buildah, podman or docker
	images/build.sh

TOOLS = $(HOME)/.cache/carrel

outside: deps deps-outside ## The long tests with other people's servers; needs the program built
	node/outside/run.sh -m nightly -rA

package: build deps-package ## Everything of a release, into dist/; SIGNING_KEY=FILE signs it
	PATH="$$PATH:$(TOOLS)/packagers/bin:$(TOOLS)/syft/bin" packages/build.sh

test-packages: package ## Installs each package and books a seat with it; needs root
	@$(call install,debootstrap systemd-container iproute2 pebble rpm podman runc netavark aardvark-dns iptables)
	test -x $(TOOLS)/debian-root/usr/bin/curl || debootstrap --variant=minbase \
	  --include=systemd,systemd-sysv,ca-certificates,curl,dbus bookworm $(TOOLS)/debian-root
	CARREL_BIN=$(abspath $(or $(CARGO_TARGET_DIR),target))/release/carrel node/outside/run.sh -m packages

load: ## Puts the images where kind, minikube or localkube finds them, whichever is there
	images/load.sh

e2e: deps-e2e ## Stories on a real Kubernetes: KUBECONFIG, else kind, else localkube; STORIES="install roll", or --short
	e2e/run.sh $(or $(STORIES),--report docs/reports/e2e.md)

fuzz: deps ## Every decoder by libFuzzer, a minute each; SECONDS_EACH=600 for longer, what is found is kept
	node/fuzz/fuzz.sh $(TARGETS)

# A landing runs the newest Kubernetes. This is the oldest that docs/kubernetes.md promises.
nightly: export LOCALKUBE_KUBERNETES ?= 1.33
nightly: TABLE = rules
nightly: e2e upgrade chaos fuzz sim figures page-hours api outside test-packages ## What a landing has no time for: stories on the oldest Kubernetes, an upgrade, faults, decoders, seeds, rules

verify: deps deps-lint ## Reads only: formatting, lints, types, dependencies, structure, generated files
	cargo fmt --all --check
	git ls-files -z | xargs -0 awk 'FNR == 1 && (FILENAME ~ /sh$$/ || /^#!.*sh( |$$)/) { print FILENAME } { nextfile }' | xargs shellcheck
	node/web/verify.sh
	cargo deny --locked check licenses bans
	@if GIT_TERMINAL_PROMPT=0 timeout 60 cargo deny fetch db 2>/dev/null; then cargo deny --locked check advisories; else \
	  echo "Security advisories are not checked, because their database cannot be fetched."; fi
	$(lint)
	cargo test --locked --workspace --test tidy
	charts/verify.sh

fix: deps ## Writes: formatting, the lints that mend themselves, generated files
	cargo fmt --all
	cargo clippy --workspace --all-targets --fix --allow-dirty --allow-staged
	UPDATE_GOLDEN=1 charts/verify.sh
	UPDATE_CATALOG=1 UPDATE_DOCS=1 UPDATE_STORIES=1 UPDATE_SCRIPTS=1 UPDATE_MANIFESTS=1 UPDATE_GOLDEN=1 cargo test --workspace

figures: deps ## Measure performance; docs/performance.md lists the tables, TABLE=failover selects one
	sh node/benches/figures.sh $(TABLE)

bench-peers: deps ## Bookings and searches beside etcd and one Postgres, by turns, into docs/reports/speed.md
	sh node/benches/figures.sh speed

dashboards: deps ## Three replicas under load and a failover, and every dashboard of it as a picture in docs/pictures/
	CARREL_PICTURES=$(CURDIR)/docs/pictures cargo test --locked --package carrel-node --test observe every_panel

deps: deps-build deps-pg deps-go deps-directories ## What tests and checks need besides: Postgres, Go, Prometheus, npm, Chromium, OpenLDAP, Apache
	@command -v prometheus >/dev/null && command -v promtool >/dev/null || { \
	  echo "Installing Prometheus, on which the tests try dashboards and alerts."; \
	  $(call install,prometheus); }
	@ls /usr/sbin/pgbouncer /usr/sbin/nginx >/dev/null 2>&1 || { \
	  echo "Installing PgBouncer and nginx, which the tests put between the programs; without them, two are skipped."; \
	  $(call install,pgbouncer nginx-light) || true; }
	@command -v age >/dev/null || { \
	  echo "Installing age, with which a test decrypts a backup; without it that test is skipped."; \
	  $(call install,age) || true; }
	@command -v npm >/dev/null || { \
	  echo "Installing npm, which the page's lints and tests use; without it the tests are skipped."; \
	  $(call install,nodejs npm) || true; }
	@command -v chromium >/dev/null || { \
	  echo "Installing Chromium, in which the page's tests look at it; without it those are skipped."; \
	  $(call install,chromium) || true; }

deps-build: ## What make run and make build need: Rust and a C compiler
	@command -v cargo >/dev/null || { \
	  echo "Rust is missing: install it with rustup, see https://rustup.rs"; exit 1; }
	@command -v cc >/dev/null || { \
	  echo "Installing gcc, which links Rust programs and compiles the C code in some of their libraries."; \
	  $(call install,gcc libc6-dev); }

deps-e2e: deps-build deps-go ## What the stories on Kubernetes need: Rust, a C compiler, Go, a tool that builds images
	@command -v buildah >/dev/null || command -v podman >/dev/null || command -v docker >/dev/null || { \
	  echo "Installing buildah, which builds the images that the stories run."; \
	  $(call install,buildah); }

conda = micromamba create --yes --quiet --prefix $(TOOLS)/$(1) --channel conda-forge $(2) >/dev/null

deps-outside:
	@echo "Installing proxies, Postfix, LibreOffice and bucket servers. A test whose server is missing is skipped."
	-@$(call install,haproxy caddy postfix libreoffice-calc xmlsec1 $(addprefix libapache2-mod-,auth-cas auth-mellon shib))
	-@test -d $(TOOLS)/minio || $(call conda,minio,minio-server)
	-@test -d $(TOOLS)/azurite || npm install --silent --prefix $(TOOLS)/azurite azurite@3.35.0

deps-package: deps-e2e
	cargo install --locked --quiet --root $(TOOLS)/packagers cargo-deb@3.8.0 cargo-generate-rpm@0.21.1
	@command -v syft >/dev/null || test -d $(TOOLS)/syft || $(call conda,syft,syft) || { \
	  echo "Syft is missing, which lists the libraries of a release: install it, or micromamba."; exit 1; }

deps-lint:
	@command -v shellcheck >/dev/null || { \
	  echo "Installing shellcheck, which checks the shell scripts."; \
	  $(call install,shellcheck); }
	@cargo deny --version >/dev/null 2>&1 || ! command -v micromamba >/dev/null || { \
	  echo "Installing cargo-deny from conda-forge, which saves three minutes of compiling."; \
	  $(call conda,cargo-deny,cargo-deny) && \
	  ln -sf $(TOOLS)/cargo-deny/bin/cargo-deny "$${CARGO_HOME:-$$HOME/.cargo}/bin/" || true; }
	@cargo deny --version >/dev/null 2>&1 || { \
	  echo "Installing cargo-deny, which checks licenses and advisories of libraries. This takes minutes, and happens once."; \
	  cargo install --locked --quiet cargo-deny --version 0.22.2; }

deps-pg:
	@ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1 || { \
	  echo "Installing Postgres, which the tests and carrel demo --postgres start for themselves."; \
	  $(call install,postgresql); }

# The SIP2 server is a Python package. Its tests find it in this folder.
SIP2_SERVER = $(TOOLS)/sip2-server

deps-directories:
	@test -x /usr/sbin/slapd && test -x /usr/sbin/apache2 || { \
	  echo "Installing OpenLDAP and Apache, with which the tests log people in; without them those tests are skipped."; \
	  $(call install,slapd apache2) || true; }
	@test -x $(SIP2_SERVER)/bin/python || { \
	  echo "Installing a SIP2 server, with which the tests check library cards; without it those tests are skipped."; \
	  python3 -m venv --help >/dev/null 2>&1 || $(call install,python3-venv) || true; \
	  { python3 -m venv $(SIP2_SERVER) && $(SIP2_SERVER)/bin/pip install --quiet pysip2==0.1.0; } || rm -rf $(SIP2_SERVER); }

deps-go:
	@command -v go >/dev/null || { \
	  echo "Installing Go, which builds Helm, etcd, and Kubernetes where there is none."; \
	  $(call install,golang-go); }
