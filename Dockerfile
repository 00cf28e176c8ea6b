# Run ./vigil dist first, then: docker build -t vigil:0.11.0 .
ARG BASE=docker.io/library/debian:bookworm-slim
FROM ${BASE}

# Without OpenSSL, TLS would fall back to the JDK's slower implementation.
RUN /sbin/ldconfig -p | grep -qF libssl.so.3 \
 || { apt-get update && apt-get install -y --no-install-recommends libssl3 && rm -rf /var/lib/apt/lists/*; }

ADD target/dist/vigil-*-linux-*.tar.gz /opt/
COPY packaging/image/ /usr/local/bin/
# 999 is the user of the official Redis image, so its volumes stay writable.
RUN groupadd --system --non-unique --gid 999 redis \
 && useradd --system --non-unique --uid 999 --gid redis --home-dir /data redis \
 && install -d -o redis -g root -m 775 /data \
 && chmod 755 /usr/local/bin/* \
 && ln -s /opt/vigil-*/bin/vigil* /opt/vigil-*/bin/compat/* /usr/local/bin/

# Without a password, other containers can connect, as with the official image, but public addresses cannot.
ENV VIGIL_PROTECTED_MODE=private
# No USER: the entrypoint makes /data writable, then runs Vigil as user 999.
VOLUME /data
WORKDIR /data
EXPOSE 6379
HEALTHCHECK --interval=5s --timeout=5s --start-period=60s CMD ["vigil-healthcheck"]
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]
