# Container image of the CLI. Build it from the repository root:
#   docker build -f resources/kubernetes/Dockerfile -t torus-lab .
# It runs as non-root and writes only to the folders that it is given:
#   docker run --read-only --hostname node-1 torus-lab node --listen node-1:8440 --allow-anyone
# That node serves anyone who reaches the container. To protect its keys, mount a secret and pass --ring-secret instead.
ARG NODE_IMAGE=docker.io/library/node:26-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /src
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . .
RUN node scripts/build.mjs \
  && npm prune --omit=dev --ignore-scripts --no-audit --no-fund \
  && node resources/kubernetes/trim.mjs

FROM ${NODE_IMAGE}
ENV NODE_ENV=production
WORKDIR /app
COPY --from=build /src/package.json /src/LICENSE ./
COPY --from=build /src/node_modules node_modules
COPY --from=build /src/out out
COPY --from=build /src/proto proto
COPY --from=build /src/resources/scenarios resources/scenarios
COPY --from=build /src/resources/kubernetes/start.mjs /src/resources/kubernetes/health.mjs resources/kubernetes/
RUN printf '#!/bin/sh\nexec node /app/out/main/cli.cjs "$@"\n' > /usr/local/bin/torus-lab \
  && chmod 755 /usr/local/bin/torus-lab
USER 1000:1000
EXPOSE 8440
# Checks the node at port 8440 of the container's hostname. Kubernetes uses its own probes.
HEALTHCHECK --start-period=60s CMD ["node", "/app/resources/kubernetes/health.mjs"]
ENTRYPOINT ["torus-lab"]
CMD ["--help"]
