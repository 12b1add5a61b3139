# The other workflows call this one. It runs each call of make in a job of its own.
name: parts
on:
  workflow_call:
    inputs:
      calls:
        description: The arguments of each call of make, as a JSON list such as ["test", "test-all SHARD=1/2"].
        required: true
        type: string
      seed:
        description: The seed of the random tests. Without it they do the same each time.
        default: ""
        type: string
permissions:
  contents: read
jobs:
  part:
    name: ${{ matrix.call }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        call: ${{ fromJSON(inputs.calls) }}
    # The tests install packages of Debian 12. Some of them make network namespaces, or start Kubernetes.
    container:
      image: golang:1.27-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
      - name: Install the tools that fetch the servers
        run: |
          git config --global --add safe.directory "$PWD"
          apt-get update
          apt-get install --yes maven
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v5
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: echo "$CALL" | xargs make TESTFLAGS=-count=1
        env:
          CALL: ${{ matrix.call }}
          WEFT_SEED: ${{ inputs.seed }}
