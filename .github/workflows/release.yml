# Releases a version tag with deploy/release.ts. The steps before the last only give it its programs and a login.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+*"]

permissions: {}

concurrency:
  group: release-${{ github.ref }}
  cancel-in-progress: false

jobs:
  release:
    name: release
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write # the release and its files
      packages: write # the image and the chart
      id-token: write # signatures in this workflow's name
    # No step uses a cache: another run could have written it.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The history shows how old the benchmark figures are.
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      # test/deploy/release.systems.ts runs the versions that are named here.
      - id: programs
        uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          micromamba-version: 2.9.0-0
          init-shell: none
          environment-name: release
          create-args: cosign=3.0.4 syft=1.44.0 kubernetes-helm=4.2.0 gh=2.102.0
      # For the Dockerfile's stage "runtime", which runs the image's own Node.
      - uses: docker/setup-qemu-action@96fe6ef7f33517b61c61be40b68a1882f3264fb8 # v4.2.0
        with:
          platforms: arm64
          cache-image: false
      - run: docker buildx create --use --driver docker-container
      - run: npm ci --ignore-scripts
      # Helm, cosign and syft use Docker's login too.
      - run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - run: PATH="$PROGRAMS/bin:$PATH" npm run release -- "$GITHUB_REF_NAME"
        env:
          PROGRAMS: ${{ steps.programs.outputs.environment-path }}
          GH_TOKEN: ${{ github.token }}
