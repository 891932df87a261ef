# The server as a container image, from a clone: docker build -t nats-broker .
#   docker run -p 4222:4222 -v nats:/data nats-broker -js
ARG BUILD_IMAGE=maven:3-eclipse-temurin-25
ARG BASE_IMAGE=debian:stable-slim

FROM ${BUILD_IMAGE} AS build
WORKDIR /source
COPY . .
RUN mvn -B -ntp -DskipTests -Dmaven.test.skip=true -Dexecutable.phase=none -P 'archive,!analysis' -pl nats-broker-app -am package \
 && nats-broker-app/src/assembly/with-runtime \
 && mv nats-broker-app/target/with-runtime/nats-server-* /nats-server

FROM ${BASE_IMAGE}
COPY --from=build /nats-server /opt/nats-server
COPY nats-broker-app/src/docker/entrypoint /opt/nats-server/bin/
COPY nats-broker-app/src/docker/flags.conf /opt/nats-server/
COPY nats-broker-app/src/docker/nats-server.conf /etc/nats/
RUN ln -s /opt/nats-server/bin/nats-server /usr/local/bin/nats-server \
 && mkdir -p /data && chown 1000:1000 /data
USER 1000:1000
VOLUME /data
EXPOSE 4222 8222 6222
# Lame duck mode: clients move to another server before this one stops. That takes up to 30 s: use `docker stop -t 60`.
STOPSIGNAL SIGUSR2
ENTRYPOINT ["/opt/nats-server/bin/entrypoint"]
CMD ["nats-server", "-c", "/etc/nats/nats-server.conf"]
