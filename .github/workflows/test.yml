name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    uses: ./.github/workflows/parts.yml
    with:
      calls: '["test", "test-long PART=core", "test-long PART=race"]'
