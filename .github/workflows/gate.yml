name: Merge gate

on:
  push:
    branches: [main]
  pull_request:
  merge_group:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: gate-${{ github.workflow }}-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version is the default.
          java-version: |
            25
            17
          cache: maven
      - run: JAVA_25_HOME="$JAVA_HOME_25_X64" .ci/run
      - uses: actions/upload-artifact@v6
        if: failure() || cancelled()
        with:
          name: logs
          path: |
            target/ci
            **/target/surefire-reports
