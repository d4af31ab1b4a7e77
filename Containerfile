# The static binary and the CA certificates, which .ci/release lays out in target/image:
#   buildah build --file Containerfile --tag lagtop target/image
FROM scratch
COPY . /
ENV PATH=/usr/bin LANG=C.UTF-8
USER 65532:65532
EXPOSE 9308
ENTRYPOINT ["/usr/bin/lagtop"]
