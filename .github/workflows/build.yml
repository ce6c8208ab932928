# Tests each push, each suite on the systems that it fits; a tag such as v0.10.0 also builds the installers and puts them into a draft release.
name: build

on:
  push:
    branches: [main]
    tags: ['v*']
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.ref_type != 'tag' }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run check -- --no-tests

  # These suites send POSIX signals, read /proc or need Xvfb.
  suite:
    strategy:
      fail-fast: false
      matrix:
        include:
          - suite: unit
          - suite: electron-node
          - suite: simulator
          - suite: browser
          - suite: firefox
          - suite: electron
          - suite: packaged
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # The tests install missing tools only as root.
      - if: matrix.suite == 'unit' || startsWith(matrix.suite, 'electron')
        run: sudo apt-get update && sudo apt-get install -y zsh fish xdotool prometheus nginx
      # Ubuntu requires an AppArmor profile to create the namespaces that Chromium's sandbox needs.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm test -- --only ${{ matrix.suite }}
      - if: matrix.suite == 'packaged'
        name: install the deb as the README says
        working-directory: dist
        run: |
          sudo apt-get update
          yes | sudo apt install ./torus-lab-0.10.0-amd64.deb
          torus-lab --version
      - if: failure()
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: test-results-${{ matrix.suite }}
          path: test-results

  # The suites above skip these tests, which need network namespaces or other accounts.
  root:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # Other accounts must be able to read the checkout.
      - run: chmod o+x "$HOME"
      - run: >-
          sudo env CI=true "PATH=$PATH" npm test -- --only unit
          e2e/lost-machines e2e/programs/class.test e2e/programs/separation.test cli/test/accounts cli/test/machines

  # The README's two commands, in a fresh clone and the system's own shell.
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        working-directory: CS 451 (Fall)/torus-lab (1)
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          path: CS 451 (Fall)/torus-lab (1)
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: latest
      - name: npm start
        run: node e2e/platforms/npm-start.mjs window
      - run: npm test

  portable:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: macos-15, program: dist/mac-arm64/Torus Lab.app/Contents/MacOS/Torus Lab }
          - { os: windows-2025, program: dist/win-unpacked/torus-lab.cmd }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run test:unit -- --project=searches
      - run: npm run package -- --dir
      - run: node e2e/platforms/command-line/tests.mjs
        env:
          PYTHON: python
      - name: the packed app accepts an argument after one that looks like a URL
        env:
          PROGRAM: ${{ matrix.program }}
        run: |
          "$PROGRAM" put user:1 Ada --help | grep 'usage: torus-lab put'

  installers:
    if: github.ref_type == 'tag'
    needs: [check, suite, root, readme, portable]
    strategy:
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: the tag names the version of package.json
        shell: bash
        run: test "$GITHUB_REF_NAME" = "v$(node -p "require('./package.json').version")"
      - run: npm run package
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: installers-${{ matrix.os }}
          if-no-files-found: error
          path: |
            dist/*.deb
            dist/*.tar.gz
            dist/*.AppImage
            dist/*.dmg
            dist/*.zip
            dist/*.exe

  release:
    needs: installers
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          path: files
          merge-multiple: true
      - run: cd files && sha256sum -- * >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --draft --title "Torus Lab ${GITHUB_REF_NAME#v}" files/*
        env:
          GH_TOKEN: ${{ github.token }}
