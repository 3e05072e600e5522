# The official image with the start script as its entry point: see README.md. From the root of the repository:
#   docker build -f image/Dockerfile -t registry.example.com/zookeeper:3.9.7 .
ARG VERSION=3.9.7
FROM zookeeper:${VERSION}
COPY --chmod=755 src/manifest/files/start.sh /usr/local/bin/zookeeper-start
COPY --chmod=644 image/zoo.cfg src/manifest/files/logback.xml /usr/local/share/zookeeper-start/
ENV ZK_DEFAULTS=/usr/local/share/zookeeper-start JMXDISABLE=true
# This is the official image's user zookeeper. Kubernetes can verify runAsNonRoot only for a numeric id.
USER 1000:1000
VOLUME /data
ENTRYPOINT ["/usr/local/bin/zookeeper-start"]
