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
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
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
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      # The tests install missing tools only as root.
      - run: sudo apt-get update && sudo apt-get install -y zsh fish prometheus nginx
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm run nightly -- ${{ matrix.area }}
