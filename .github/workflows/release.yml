name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15-intel, macos-15]
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v4
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y buildah musl-tools
      - run: .ci/release ${{ runner.os == 'Linux' && '--pgo' || '' }}
      - name: Run the packaged binary
        run: |
          tar -xzf target/packages/*.tar.gz -C "$RUNNER_TEMP" --strip-components 1
          test "$("$RUNNER_TEMP/bin/lagtop" --version)" = "lagtop ${GITHUB_REF_NAME#v}"
          "$RUNNER_TEMP/bin/lagtop" snapshot --demo
      - name: Build and run the image
        if: runner.os == 'Linux'
        run: |
          version=${GITHUB_REF_NAME#v} archive=lagtop-${GITHUB_REF_NAME#v}-$(uname -m)-image.tar
          buildah build --file Containerfile --tag "lagtop:$version" target/image
          buildah run "$(buildah from "lagtop:$version")" lagtop snapshot --demo
          cd target/packages
          buildah push "lagtop:$version" "docker-archive:$archive:lagtop:$version"
          shasum -a 256 "$archive" | tee -a SHA256SUMS-*
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.runner }}
          path: target/packages/

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --notes "See CHANGELOG.md." ./*
        env:
          GH_TOKEN: ${{ github.token }}
