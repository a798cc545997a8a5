name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag matches the version
        run: |
          version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but pom.xml has version $version. See CONTRIBUTING.md#make-a-release."
            exit 1
          fi

  gate:
    needs: version
    uses: ./.github/workflows/gate.yml

  # This job uses no cache, so that no other run can influence the packages.
  build:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    defaults:
      run:
        # A login shell has micromamba's environment on its path.
        shell: bash -el {0}
    env:
      DEB_MAINTAINER: ${{ vars.DEB_MAINTAINER }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version is the default.
          java-version: |
            25
            17
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: release
          create-args: kubernetes-helm syft
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends asciidoctor
      - run: JAVA_25_HOME="$JAVA_HOME_25_X64" packaging/build
      - run: packaging/checks/archive && packaging/checks/image likewise
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: target/dist
          if-no-files-found: error

  # The only job that may write to the repository. It runs none of the project's code or dependencies.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    env:
      GH_REPO: ${{ github.repository }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - run: sha256sum --check SHA256SUMS
      - run: >-
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag --title "Likewise ${GITHUB_REF_NAME#v}"
          --prerelease=${{ contains(github.ref_name, '-') }} --notes 'See CHANGELOG.md for the changes.'
