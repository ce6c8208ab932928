#!/usr/bin/env bash
# Gradescope runs this once, to build the autograder's image. See docs/teach/grading.md.
set -euo pipefail

# Add your students' compilers here.
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends python3 python3-venv npm libatomic1

npm install --global --prefix /usr/local --ignore-scripts /autograder/source/torus-lab-*.tgz

# Ubuntu's Node is too old, so take one from npm. This comes last, because Ubuntu's npm is built for Ubuntu's Node.
npm install --prefix /opt/node node@26
ln -sf /opt/node/node_modules/node/bin/node /usr/local/bin/node
torus-lab --version
