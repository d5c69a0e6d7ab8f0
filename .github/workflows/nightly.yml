# Every file of every tier: .ci/run --all, each night and on request.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions: {}

concurrency:
  group: nightly-${{ github.ref }}
  cancel-in-progress: false

jobs:
  tier:
    name: ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        tier: [default, real, postgres, queues, systems, browser, faults, bench, controllers, image]
    runs-on: ubuntu-24.04
    # As in ci.yml, which says why. Only the tier "image" may mount.
    container:
      image: docker.io/library/golang:1.26-bookworm
      options: >-
        --init --tmpfs /dev/shm:rw,exec,size=4g
        ${{ matrix.tier == 'image' && '--cap-add SYS_ADMIN --security-opt apparmor=unconfined' || '' }}
    timeout-minutes: 120
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the tests build past releases from their commits
      - uses: ./.github/actions/prepare
        with:
          tier: ${{ matrix.tier }}
          all: true
      - run: bash .ci/run --all "$TIER"
        env:
          TIER: ${{ matrix.tier }}
