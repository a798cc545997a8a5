# The image has the node, and all commands except sim, chaos and bench. It uses the output of Maven:
#
#   mvn -q -Dquick package && docker build -f docker/Dockerfile -t likewise .
#
# BASE needs glibc (RocksDB), bash (the health check) and Java 17 or newer as `java`. The flags below were chosen for
# Java 25. Without a registry, docker/base.sh makes a base image from Debian's packages.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}

# The launcher expects the jars where a build leaves them. The image has no pom.xml, so the launcher builds nothing.
COPY likewise /opt/likewise/likewise
COPY cli/target/likewise.jar /opt/likewise/cli/target/likewise.jar
COPY cli/target/lib /opt/likewise/cli/target/lib
COPY cli/target/native/librocksdbjni-linux64.so /opt/likewise/cli/target/native/
COPY docker/healthy /opt/likewise/healthy
RUN ln -s /opt/likewise/likewise /usr/local/bin/likewise \
 && mkdir /data /backups \
 && chown 10001:10001 /data /backups

# A number, because Kubernetes cannot check runAsNonRoot for a name.
USER 10001:10001
VOLUME /data

# MaxRAMPercentage       two fifths of the container's memory for the heap. A node divides the rest: a tenth stays
#                        free. The JVM, RocksDB's caches and buffers, and the network buffers share the remainder
#                        (docs/operations.md, "Memory").
# AlwaysPreTouch is off  a node that starts after a kill should take taps soon, not touch memory first.
# CompactObjectHeaders   (25) 8 bytes less for each object; the count cache and the vectors have many small objects.
# IgnoreUnrecognized…    so that the same image can be made with an older Java.
ENV LIKEWISE_JAVA_OPTS="-XX:MaxRAMPercentage=40 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseCompactObjectHeaders" \
    LIKEWISE_DATA=/data \
    LIKEWISE_HTTP=0.0.0.0:8080 \
    LIKEWISE_ADMIN=0.0.0.0:7080 \
    LIKEWISE_GOSSIP=0.0.0.0:9080
EXPOSE 8080 7080 9080

# Checks only that the process is alive. /readyz checks reads, and /readyz?for=writes checks taps.
HEALTHCHECK --interval=5s --timeout=3s --start-period=60s CMD ["/opt/likewise/healthy"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["likewise"]
CMD ["node"]
