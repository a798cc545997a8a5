# The image holds the files of the archive: its own Java runtime, the node, and all commands except the test
# tools. This command creates likewise.tar and builds the image:
#
#   packaging/build image
#
# BASE needs glibc, libstdc++ (RocksDB) and bash. Without a registry, docker/base.sh builds one from Debian's packages.
ARG BASE=debian:bookworm-slim
FROM ${BASE}

ADD likewise.tar /opt/likewise/
COPY start healthy /opt/likewise/
RUN ln -s /opt/likewise/likewise /usr/local/bin/likewise \
 && mkdir -m 700 /data /backups \
 && chown 10001:10001 /data /backups

# A number, because Kubernetes cannot check runAsNonRoot for a name.
USER 10001:10001
VOLUME /data

# MaxRAMPercentage       two fifths of the container's memory for the heap. A node splits the rest: a tenth stays
#                        free. The JVM, RocksDB's caches and buffers, and the network buffers share the remainder
#                        (docs/how-to/operate/sizing.md#memory).
# AlwaysPreTouch is off  a node that starts after a kill should accept writes soon, not touch memory first.
ENV LIKEWISE_JAVA_OPTS="-XX:MaxRAMPercentage=40" \
    LIKEWISE_DATA=/data \
    LIKEWISE_HTTP=0.0.0.0:8080 \
    LIKEWISE_ADMIN=0.0.0.0:7080 \
    LIKEWISE_GOSSIP=0.0.0.0:9080
EXPOSE 8080 7080 9080

# Checks only that the process is alive. Load balancers check /readyz.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s CMD ["/opt/likewise/healthy"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/likewise/start"]
