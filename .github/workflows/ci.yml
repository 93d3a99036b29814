# The gate for each push, and each night every step of `.ci/run --full` and the nightly ones.
name: CI

on:
  push:
    branches: ["**"]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      # Earlier releases are taken from the history.
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/tools
      # Some tests mount file systems, which needs root.
      - run: sudo -E env "PATH=$PATH" .ci/run

  steps:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          names=$(.ci/run --list | awk -F '\t' '$2 != "named" { print $1 }' | jq -Rnc '[inputs]')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  full:
    needs: steps
    name: ${{ matrix.step }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.steps.outputs.names) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/tools
      - run: sudo -E env "PATH=$PATH" .ci/run "$STEP"
        env:
          STEP: ${{ matrix.step }}
          # Each night tries other seeds, and a second try of that night the same ones.
          TEST_SEED: ${{ github.run_number }}00000
