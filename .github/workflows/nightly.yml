# Runs the full tier of tests and the long searches each night.
name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: sudo apt-get update && sudo apt-get install -y zsh fish wine wine64 weston webkit2gtk-driver xvfb xdotool prometheus nginx
      # Ubuntu requires an AppArmor profile to create the namespaces that Chromium's sandbox needs.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # The tier fails if it skips the tests that need root. Their other accounts must be able to read the checkout.
      - run: chmod o+x "$HOME"
      - run: sudo env "PATH=$PATH" npm run test:full

  searches:
    strategy:
      fail-fast: false
      matrix:
        area: [protocol, raft, network, restarts, lab, memory, programs, window, electron]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # The tests install missing tools only as root.
      - run: sudo apt-get update && sudo apt-get install -y zsh fish prometheus nginx
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run nightly -- ${{ matrix.area }}
