# Manager and node in one image; what runs is said by the command. Build it from the project's root, after ./pika build:
#   docker build -f etc/docker/Dockerfile -t pika .
# Debian or Ubuntu below: RocksDB's library needs glibc.
FROM eclipse-temurin:25-jre AS jre

# A cache for fast starts holds for one build of the JVM: it is made anew with the image's.
FROM jre AS training
COPY target/dist/lib /build/target/dist/lib
COPY etc /build/etc
WORKDIR /build/target/dist
RUN mkdir aot native && java -Dpika.home=/build -cp 'lib/*' io.pika.cli.Training && rm aot/pika-manager.aot

FROM jre
RUN groupadd --gid 10001 pika && useradd --uid 10001 --gid pika --no-create-home pika \
  && install -d -o pika -g pika -m 0700 /data
COPY --from=training /build/target/dist /opt/pika
COPY etc/jvm /opt/pika/jvm
# See pika-node.service. A node with less memory than 1gb is run with an empty GLIBC_TUNABLES.
ENV MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072 GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864
ENV ROCKSDB_MUSL_LIBC=false
USER 10001:10001
WORKDIR /data
VOLUME /data
ENTRYPOINT ["java"]
