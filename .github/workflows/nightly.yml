name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/parts.yml
    with:
      calls: >-
        ["test-all SHARD=1/8", "test-all SHARD=2/8", "test-all SHARD=3/8", "test-all SHARD=4/8",
        "test-all SHARD=5/8", "test-all SHARD=6/8", "test-all SHARD=7/8", "test-all SHARD=8/8"]
      seed: ${{ github.run_number }} # so that each night plays other samples
