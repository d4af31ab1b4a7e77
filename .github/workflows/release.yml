# A tag such as v1.2.3 publishes a release. Started by hand, this builds and checks everything, and publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

env:
  RUSTUP_TOOLCHAIN: 1.100.1

jobs:
  # These mistakes should show before an hour of building.
  version:
    runs-on: ubuntu-24.04
    outputs:
      number: ${{ steps.read.outputs.number }}
    steps:
      - uses: actions/checkout@v7
      - id: read
        name: Check that the tag, Cargo.toml and the changelog agree
        run: |
          number=$(sed -n '0,/^version = /s/^version = "\(.*\)"$/\1/p' Cargo.toml)
          if [ "$GITHUB_REF_TYPE" = tag ] && [ "$GITHUB_REF_NAME" != "v$number" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but Cargo.toml has the version $number"
            exit 1
          fi
          .ci/release-notes "$number" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" >>"$GITHUB_STEP_SUMMARY"
          echo "number=$number" >>"$GITHUB_OUTPUT"

  tests:
    needs: version
    uses: ./.github/workflows/ci.yml

  build:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15-intel, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 150
    env:
      VERSION: ${{ needs.version.outputs.number }}
    steps:
      - uses: actions/checkout@v7
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --no-self-update
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y buildah musl-tools
      - if: runner.os == 'Linux'
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/release ${{ runner.os == 'Linux' && '--pgo' || '' }}
      - name: Run the packaged binary
        run: |
          tar -xzf target/packages/*.tar.gz -C "$RUNNER_TEMP" --strip-components 1
          test "$("$RUNNER_TEMP/bin/lagtop" --version)" = "lagtop $VERSION"
          "$RUNNER_TEMP/bin/lagtop" snapshot --demo
      - name: Build and run the image
        if: runner.os == 'Linux'
        run: |
          archive=lagtop-$VERSION-$(uname -m)-image.tar
          buildah build --file Containerfile --tag "lagtop:$VERSION" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" target/image
          buildah run "$(buildah from "lagtop:$VERSION")" lagtop snapshot --demo
          cd target/packages
          buildah push "lagtop:$VERSION" "docker-archive:$archive:lagtop:$VERSION"
          shasum -a 256 "$archive" | tee -a SHA256SUMS-*
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: target/packages/

  # This also runs after a build has failed. A platform that failed has uploaded nothing, and only Linux on x86-64 is required.
  publish:
    needs: [version, tests, build]
    if: ${{ !cancelled() && needs.tests.result == 'success' }}
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ needs.version.outputs.number }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          path: packages
          merge-multiple: true
      - name: Require the packages for Linux on x86-64
        working-directory: packages
        run: shasum -c SHA256SUMS-x86_64-unknown-linux-musl
      - name: Publish the packages
        if: github.event_name == 'push'
        run: |
          .ci/release-notes "$VERSION" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" >notes.md
          # The release exists if the failed jobs are run again.
          if gh release view "v$VERSION" >/dev/null 2>&1; then
            gh release upload "v$VERSION" --clobber packages/*
          else
            gh release create "v$VERSION" --verify-tag --title "lagtop $VERSION" --notes-file notes.md packages/*
          fi
      - name: Join the images of all processors
        run: |
          sudo apt-get update && sudo apt-get install -y buildah
          buildah manifest create lagtop-all
          for archive in packages/*-image.tar; do
            buildah manifest add lagtop-all "docker-archive:$PWD/$archive"
          done
      - name: Push the image to the repository's registry
        if: github.event_name == 'push'
        run: |
          buildah login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$GH_TOKEN"
          buildah manifest push --all lagtop-all "docker://ghcr.io/${GITHUB_REPOSITORY,,}:$VERSION"
