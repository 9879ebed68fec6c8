# The image of nodes and of the operator: both programs on a base that has a C library and little else, for a user that
# is nobody. Nothing in it needs to be written to.
#
#   prebuilt   takes the programs from the build context: what `make images` does with those of `make build`
#   build      compiles them, with the checkout as build context
#
# BASE is what `make images` makes of Debian packages; where registries are in reach, any distroless image with a C
# library and certificate authorities does as well, and BUILDER is any image with Rust.
ARG BASE=localhost/carrel-base:2
ARG BUILDER=rust:1-slim

FROM ${BASE} AS prebuilt
COPY carrel carrel-operator /usr/bin/
USER 65532:65532
# A new volume for `carrel machine` gets the owner of this folder.
WORKDIR /var/lib/carrel
WORKDIR /
CMD ["carrel", "--help"]

FROM ${BUILDER} AS compiled
WORKDIR /source
COPY . .
# What was compiled for the last image is kept beside it, and only what has changed is compiled again.
RUN --mount=type=cache,target=/usr/local/cargo/registry --mount=type=cache,target=/source/target \
    cargo build --release --locked --bin carrel --bin carrel-operator && \
    mkdir /programs && cp target/release/carrel target/release/carrel-operator /programs/

FROM ${BASE} AS build
COPY --from=compiled /programs/ /usr/bin/
USER 65532:65532
# A new volume for `carrel machine` gets the owner of this folder.
WORKDIR /var/lib/carrel
WORKDIR /
CMD ["carrel", "--help"]
