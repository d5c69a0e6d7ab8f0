# The bot's image: Node, Helm and Kustomize, on a base without a shell. Build it at the root of the repository:
#   docker build -f deploy/Dockerfile --build-arg COMMIT="$(npm run -s countersign -- version --commit)" \
#     -t "registry.example/countersign:$(npm run -s countersign -- version --image-tag)" .
# The bases are arguments, so that a registry of your own and digests can be named.
ARG HELM_BASE=docker.io/library/golang:1.27-bookworm
ARG BUILD_BASE=docker.io/library/node:26-trixie-slim
ARG RUN_BASE=gcr.io/distroless/cc-debian13:nonroot

# The Helm that the tests use. Go checks every module against go.sum, and compiles for another processor without emulation.
FROM --platform=$BUILDPLATFORM ${HELM_BASE} AS helm
ARG TARGETARCH
WORKDIR /src
COPY test/cluster/go/helm/go.mod test/cluster/go/helm/go.sum ./
RUN go list -m -f '{{.Version}}' helm.sh/helm/v4 > helm-version
RUN CGO_ENABLED=0 GOTOOLCHAIN=local GOARCH="$TARGETARCH" go build -mod=readonly -trimpath -buildvcs=false \
  -ldflags "-s -w -X helm.sh/helm/v4/internal/version.version=$(cat helm-version)" -o helm helm.sh/helm/v4/cmd/helm
RUN cp "$(go list -m -f '{{.Dir}}' helm.sh/helm/v4)/LICENSE" HELM-LICENSE

FROM --platform=$BUILDPLATFORM ${HELM_BASE} AS kustomize
ARG TARGETARCH
WORKDIR /src
COPY test/cluster/go/kustomize/go.mod test/cluster/go/kustomize/go.sum ./
RUN go list -m -f '{{.Version}}' sigs.k8s.io/kustomize/kustomize/v5 > kustomize-version
RUN CGO_ENABLED=0 GOTOOLCHAIN=local GOARCH="$TARGETARCH" go build -mod=readonly -trimpath -buildvcs=false \
  -ldflags "-s -w -X sigs.k8s.io/kustomize/api/provenance.version=$(cat kustomize-version)" -o kustomize sigs.k8s.io/kustomize/kustomize/v5
RUN cp "$(go list -m -f '{{.Dir}}' sigs.k8s.io/kustomize/kustomize/v5)/LICENSE" KUSTOMIZE-LICENSE

# The bundle is the same for every processor, so it is built once, without emulation.
FROM --platform=$BUILDPLATFORM ${BUILD_BASE} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts
COPY tsconfig.json manifest.json countersign.schema.json ./
COPY deploy/ascii.ts deploy/build.ts deploy/bundle.ts deploy/compiled-schema.ts deploy/late-libraries.ts deploy/
COPY deploy/fewer-chunks.ts deploy/notices.ts deploy/sbom.ts deploy/unused-library-code.ts deploy/up-to-date.ts deploy/
COPY deploy/jq-wasm-notices.txt deploy/libpg-query-notices.txt deploy/
COPY src src
COPY demo demo
# The context has no .git. Without this argument, `--version` says that the commit is unknown.
ARG COMMIT
RUN npm run build -- --commit="$COMMIT"

# What differs by processor: tini, Node, and the code that this Node compiles.
FROM ${BUILD_BASE} AS runtime
WORKDIR /src
RUN apt-get update && apt-get install -y --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
COPY package.json ./
RUN cp -L "$(command -v node)" node
# Node links to this library, which the last base need not have.
RUN cp -L /usr/lib/*-linux-gnu/libatomic.so.1 libatomic.so.1
COPY deploy/image-cache.ts deploy/image-sbom.ts deploy/
COPY --from=build /src/dist dist
RUN ./node deploy/image-cache.ts dist
COPY --from=helm /src/helm-version helm-version
COPY --from=kustomize /src/kustomize-version kustomize-version
RUN ./node deploy/image-sbom.ts "$(cat helm-version)" "$(cat kustomize-version)" > sbom.cdx.json

FROM ${RUN_BASE}
WORKDIR /app
COPY --from=runtime /usr/bin/tini-static /usr/bin/tini
COPY --from=runtime /src/node /usr/bin/node
COPY --from=runtime /src/libatomic.so.1 /usr/lib/libatomic.so.1
COPY --from=helm /src/helm /usr/bin/helm
COPY --from=helm /src/HELM-LICENSE HELM-LICENSE
COPY --from=kustomize /src/kustomize /usr/bin/kustomize
COPY --from=kustomize /src/KUSTOMIZE-LICENSE KUSTOMIZE-LICENSE
COPY --from=runtime /src/sbom.cdx.json sbom.cdx.json
COPY --from=runtime /src/dist dist
COPY package.json LICENSE manifest.json countersign.schema.json countersign.example.yaml ./
COPY deploy/reaper.yaml deploy/
# By number, so that a cluster that demands a user other than root can see that it is one.
USER 65532:65532
# The bot looks for helm and kustomize on the PATH, and gives them a home below /tmp.
ENV NODE_ENV=production NODE_COMPILE_CACHE_PORTABLE=1 COUNTERSIGN_CONFIG=/etc/countersign/countersign.yaml PATH=/usr/local/bin:/usr/bin:/bin
EXPOSE 8080 8081
ENTRYPOINT ["/usr/bin/tini", "--", "/usr/bin/node", "/app/dist/src/cli.js"]
CMD ["start"]
