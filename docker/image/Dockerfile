# Moldau on a base image that has a Java runtime and bash (base/). The context is what docker/build puts together.
ARG BASE=moldau-base:dev

FROM ${BASE} AS made
COPY . /opt/moldau
# The cache of loaded and linked classes fits the JVM and the jars that make it, so it is made here.
RUN /opt/moldau/bin/moldau make-cache

FROM ${BASE}
COPY --from=made /opt/moldau /opt/moldau
# A new volume takes its owner from the image, also where it is mounted for Kafka's images. Bitnami's user is in group 0.
RUN mkdir -p /var/lib/moldau /var/lib/kafka/data /bitnami/kafka/data /tmp/kraft-combined-logs /tmp/kafka-logs \
    && chown 1000:1000 /var/lib/moldau \
    && chown -R 1000:0 /var/lib/kafka /bitnami /tmp/kraft-combined-logs /tmp/kafka-logs \
    && chmod -R g+w /var/lib/kafka /bitnami /tmp/kraft-combined-logs /tmp/kafka-logs
ENV MOLDAU_LOG_DIRS=/var/lib/moldau MOLDAU_IN_IMAGE=true
VOLUME /var/lib/moldau
EXPOSE 9092 9093 9644
# By number, so that Kubernetes can tell that it is not root.
USER 1000:1000
WORKDIR /var/lib/moldau
HEALTHCHECK --interval=5s --timeout=4s --start-period=60s --retries=3 CMD ["/opt/moldau/bin/probe", "/ready"]
ENTRYPOINT ["/opt/moldau/bin/container"]
CMD ["start"]
