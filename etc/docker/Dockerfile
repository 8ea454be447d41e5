# One image for a standalone server, nodes, managers and the CLI. Build it in the root of a checkout:
#   docker build -f etc/docker/Dockerfile -t pika:0.4.0 .
# After ./pika build, the option --build-context jars=target/dist saves compiling again.

FROM node:26-slim AS node

FROM eclipse-temurin:25-jdk AS build
# More arguments for Maven, such as the settings for a mirror.
ARG PIKA_MAVEN_OPTS=""
COPY --from=node /usr/local /usr/local
WORKDIR /build
COPY . .
RUN PIKA_NO_CACHES=1 ./pika build

FROM scratch AS jars
COPY --from=build /build/target/dist/lib /lib

# The package is assembled here, so that its runtime and AOT caches match the image's platform, not the host's.
# pika train supersedes the one cache that the package brings.
FROM eclipse-temurin:25-jdk AS package
WORKDIR /build
COPY pika pom.xml LICENSE README.md ./
COPY build-config/*.sh build-config/
COPY docs docs
COPY etc etc
COPY --from=jars /lib target/dist/lib
RUN PIKA_NO_BUILD=1 ./pika package && mkdir /opt/pika && tar -xzf target/pika-*.tar.gz -C /opt/pika --strip-components=1 \
  && /opt/pika/bin/pika train && rm /opt/pika/lib/pika-dev.aot

# The runtime and RocksDB need glibc.
FROM debian:13-slim
RUN groupadd --gid 10001 pika && useradd --uid 10001 --gid pika --no-create-home pika \
  && install -d -o pika -g pika -m 0700 /data
COPY --from=package /opt/pika /opt/pika
ENV PATH=/opt/pika/bin:$PATH LANG=C.UTF-8 PIKA_DIR=/data/standalone
USER 10001:10001
WORKDIR /data
VOLUME /data
ENTRYPOINT ["/opt/pika/bin/pika"]
EXPOSE 9220 9290 9300
CMD ["server", "standalone", "--set", "dir=/data/standalone", "--set", "bind=0.0.0.0", "--set", "advertise-host=127.0.0.1", "--set", "require-password=yes", "--set", "allow-plain-http=yes"]
