name: Prepare a tier
description: Gives the job's container what .ci/run expects and does not install itself.

inputs:
  tier:
    description: The tier that the job runs.
    required: true
  all:
    description: Whether the job runs it with --all.
    default: "false"

runs:
  using: composite
  steps:
    # The runner's user owns the checkout, and Git refuses a repository of another user.
    - run: chown -R root:root .
      shell: bash

    # A cache is found only with the compression that it was saved with, and a tier may install zstd in between.
    - run: apt-get update -q && apt-get install -q -y --no-install-recommends zstd
      shell: bash

    - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
      with:
        node-version: 26
        package-manager-cache: false

    - if: inputs.tier == 'real' || inputs.tier == 'systems' || inputs.tier == 'postgres'
      uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        micromamba-version: 2.9.0-0
        init-shell: none

    # For Trino and OpenSearch. The other servers run on Debian's Java 17, which comes with Maven.
    - if: inputs.all == 'true' && (inputs.tier == 'real' || inputs.tier == 'systems')
      id: java
      uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
      with:
        distribution: temurin
        java-version: 25
        set-default: false
    - if: steps.java.outcome == 'success'
      run: mkdir -p /usr/lib/jvm && ln -s "$JDK" /usr/lib/jvm/temurin
      shell: bash
      env:
        JDK: ${{ steps.java.outputs.path }}

    # Only main saves the Go programs, and only after the tier has passed.
    # A pull request could not replace them anyway: GitHub keeps what it saves apart from main.
    - if: github.ref == 'refs/heads/main'
      uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ~/.cache/countersign-test-bed/*-linux-x64
        key: go-${{ inputs.tier }}-${{ inputs.all }}-${{ hashFiles('test/cluster/go/**', 'test/cluster/components.ts', 'test/ci/tiers.ts') }}
    - if: github.ref != 'refs/heads/main'
      uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
      with:
        path: ~/.cache/countersign-test-bed/*-linux-x64
        key: go-${{ inputs.tier }}-${{ inputs.all }}-${{ hashFiles('test/cluster/go/**', 'test/cluster/components.ts', 'test/ci/tiers.ts') }}
