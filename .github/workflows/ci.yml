# The short run of .ci/run, one job for each shard of each tier. Branch protection needs to require only "CI passed".
name: CI

on:
  pull_request:
  push:
    branches: [main]

permissions: {}

# A new push cancels the run of its pull request. A run on main goes on, since it saves the cache.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  tier:
    name: ${{ matrix.tier }} ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { tier: default, shard: 1/4 }
          - { tier: default, shard: 2/4 }
          - { tier: default, shard: 3/4 }
          - { tier: default, shard: 4/4 }
          - { tier: real, shard: 1/2 }
          - { tier: real, shard: 2/2 }
          - { tier: postgres, shard: 1/1 }
          - { tier: browser, shard: 1/1 }
          - { tier: faults, shard: 1/2 }
          - { tier: faults, shard: 2/2 }
    runs-on: ubuntu-24.04
    # Debian 12 with Go and Git. The tests know Debian's packages: Ubuntu has other versions, and Chromium only as a snap.
    container:
      image: docker.io/library/golang:1.27-bookworm
      # Tests kill servers, whose children --init reaps. They keep files and scripts in /dev/shm, by default 64 MB and noexec.
      options: --init --tmpfs /dev/shm:rw,exec,size=4g
    # Without the cache, building the Go programs takes about 25 minutes more.
    timeout-minutes: 60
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
      - run: bash .ci/run --shard "$SHARD" "$TIER"
        env:
          TIER: ${{ matrix.tier }}
          SHARD: ${{ matrix.shard }}

  passed:
    name: CI passed
    needs: tier
    # A skipped job counts as passed, so this one runs after a failure too.
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - run: test "$RESULT" = success
        env:
          RESULT: ${{ needs.tier.result }}
