# Manager and node in one image; what runs is said by the command. Build it from the project's root, after ./pika build:
#   docker build -f etc/docker/Dockerfile -t pika .
# Debian or Ubuntu below: RocksDB's library needs glibc.
FROM eclipse-temurin:25-jre
RUN groupadd --gid 10001 pika && useradd --uid 10001 --gid pika --no-create-home pika \
  && install -d -o pika -g pika -m 0700 /data
COPY target/dist/lib /opt/pika/lib
COPY etc/jvm /opt/pika/jvm
# See pika-node.service. A node with less memory than 1gb is run with an empty GLIBC_TUNABLES.
ENV MALLOC_ARENA_MAX=2 MALLOC_MMAP_THRESHOLD_=131072 GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=67108864
USER 10001:10001
WORKDIR /data
VOLUME /data
ENTRYPOINT ["java"]
