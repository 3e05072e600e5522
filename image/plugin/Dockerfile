# The plugin alone, for jobs in the cluster (docs/backup.md). The binary is a release's for Linux, which needs nothing else:
#   docker build -f image/plugin/Dockerfile -t IMAGE FOLDER      # FOLDER has kubectl-zk in it
FROM scratch
COPY --from=alpine:3 /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --chmod=755 kubectl-zk /usr/local/bin/kubectl-zk
ENV PATH=/usr/local/bin
USER 1000:1000
ENTRYPOINT ["/usr/local/bin/kubectl-zk"]
