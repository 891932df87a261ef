# Builds the server's container image from a clone: docker build -t nats-broker .
#   docker run -p 4222:4222 -v nats:/data nats-broker -js
ARG BUILD_IMAGE=maven:3-eclipse-temurin-25
ARG NODE_IMAGE=node:26-slim
ARG DEBIAN_IMAGE=debian:stable-slim
# scratch gets the C library and a shell from DEBIAN_IMAGE; any other base needs its own.
ARG BASE_IMAGE=scratch

FROM ${DEBIAN_IMAGE} AS debian
ARG BASE_IMAGE
COPY nats-broker-app/src/docker/make-base /
RUN mkdir /base && if [ "${BASE_IMAGE}" = scratch ]; then /make-base /base; fi

FROM ${NODE_IMAGE} AS node

# `--build-context build=FOLDER` replaces this stage: FOLDER/nats-server is then an unpacked archive with a runtime.
FROM ${BUILD_IMAGE} AS build
# Node.js builds the console, and is not part of the image.
COPY --from=node /usr/local /opt/node
ARG NPM_CONFIG_REGISTRY=https://registry.npmjs.org/
WORKDIR /source
COPY . .
RUN PATH=/opt/node/bin:$PATH mvn -B -ntp -DskipTests -Dmaven.test.skip=true -Dexecutable.phase=none -P 'archive,!analysis' -pl nats-broker-app -am package \
 && nats-broker-app/src/assembly/with-runtime --compress=zip-6 \
 && mv nats-broker-app/target/with-runtime/nats-server-* /nats-server

FROM ${DEBIAN_IMAGE} AS server
# The startup caches to include: core for a single server, cluster for a member of a cluster, full for a server with Spring properties.
ARG START_CACHES="core cluster"
COPY --from=build /nats-server /nats-server
RUN mv /nats-server/cache /caches && mkdir /nats-server/cache \
 && for kind in ${START_CACHES}; do mv /caches/"$kind"-* /nats-server/cache/ || exit; done
# The archive has native libraries for two processors, and an image runs on one.
RUN case $(dpkg --print-architecture) in \
      amd64) rm -f /nats-server/lib/native/*_aarch_64.so ;; \
      arm64) rm -f /nats-server/lib/native/*_x86_64.so ;; \
    esac

FROM ${BASE_IMAGE}
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
# Without it, the JVM reads arguments, the environment and file names as ASCII.
ENV LANG=C.UTF-8
COPY --from=debian /base /
COPY --from=server /nats-server /opt/nats-server
COPY nats-broker-app/src/docker/entrypoint /opt/nats-server/bin/
COPY nats-broker-app/src/docker/flags.conf /opt/nats-server/
COPY nats-broker-app/src/docker/nats-server.conf /etc/nats/
RUN ln -s /opt/nats-server/bin/nats-server /usr/local/bin/nats-server \
 && mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
VOLUME /data
EXPOSE 4222 8222 6222 1883 8280
# Lame duck mode: clients move to another server before this one stops. That takes up to 30 s: use `docker stop -t 60`.
STOPSIGNAL SIGUSR2
ENTRYPOINT ["/opt/nats-server/bin/entrypoint"]
CMD ["nats-server", "-c", "/etc/nats/nats-server.conf"]
