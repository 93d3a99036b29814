# Images of the servers, built from a clone:
#   docker build -f deploy/Dockerfile -t felix-broker .
#   docker build -f deploy/Dockerfile -t felix-controlplane --target controlplane .
# Both have the command `felix` and store their data in /var/lib/felix. Clusters of `felix server`
# use felix-broker with another command.

FROM debian:trixie-slim AS runtime
COPY --from=denoland/deno:bin-2.9.10 /deno /usr/local/bin/deno
# With DENO_USE_CGROUPS the heap is sized by the container's memory limit, not by the host's memory.
ENV DENO_DIR=/tmp/deno DENO_NO_UPDATE_CHECK=1 DENO_USE_CGROUPS=1

FROM runtime AS build
WORKDIR /build
COPY . .
RUN deno task package --bundles

FROM runtime AS felix
COPY --from=build /build/dist/felix /usr/local/lib/felix
RUN ln -s ../lib/felix/felix /usr/local/bin/felix
RUN install -d -o 10001 -g 10001 /var/lib/felix
USER 10001:10001
WORKDIR /var/lib/felix
VOLUME /var/lib/felix

FROM felix AS controlplane
ENV FELIX_RAFT_DATA_DIR=/var/lib/felix/metadata
EXPOSE 8081 8443 8444
HEALTHCHECK --interval=10s CMD ["deno", "eval", "Deno.env.set('NO_PROXY', '127.0.0.1'); Deno.exit((await fetch('http://127.0.0.1:8081/live')).ok ? 0 : 1)"]
CMD ["felix", "controlplane"]

FROM felix AS broker
ENV FELIX_DURABLE_STORAGE_DIR=/var/lib/felix/data
EXPOSE 5000/udp 5000/tcp 5001/udp 5001/tcp 8080 9092
HEALTHCHECK --interval=10s CMD ["deno", "eval", "Deno.env.set('NO_PROXY', '127.0.0.1'); Deno.exit((await fetch('http://127.0.0.1:8080/live')).ok ? 0 : 1)"]
CMD ["felix", "broker"]
