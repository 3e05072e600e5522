# The plugin's image for backup jobs; see README.md. FOLDER is an unpacked release archive for Linux:
#   docker build -f image/plugin/Dockerfile -t IMAGE FOLDER
FROM alpine:3 AS base
RUN mkdir /rootfs && mkdir -m 1777 /rootfs/tmp

FROM scratch
COPY --from=base /rootfs /
COPY --from=base /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --chmod=755 kubectl-zk /usr/local/bin/kubectl-zk
COPY LICENSE THIRD-PARTY-LICENSES /licenses/
ENV PATH=/usr/local/bin
USER 1000:1000
ENTRYPOINT ["/usr/local/bin/kubectl-zk"]
