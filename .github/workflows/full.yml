name: Full suite

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat (a fresh one by default)

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # The steps install Debian packages, mount loop devices and start a container engine. That engine keeps its layers
    # in /tmp, which therefore must not be on an overlay file system.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --cgroupns=host --volume /dev:/dev --volume /tmp
    env:
      SEED: ${{ inputs.seed }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version is the default.
          java-version: |
            25
            17
      - uses: mamba-org/setup-micromamba@v2
      - run: JAVA_25_HOME="$JAVA_HOME_25_X64" .ci/full
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: logs
          path: |
            target/ci
            !target/ci/**/*.img
            **/target/surefire-reports-*
