# lostreply with PostgreSQL and Redis. The context is a folder with the binary: run.sh and the release each make one.
# BASE is any image of Debian or Ubuntu. Take one that has your worker's language, such as node:26.
ARG BASE=debian:bookworm-slim
FROM $BASE
USER root
RUN apt-get update -qq \
 && DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends ca-certificates curl postgresql redis-server \
 && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/* \
 && ln -s "$(ls -dv /usr/lib/postgresql/*/ | tail -1)" /usr/local/postgresql
ENV LOSTREPLY_POSTGRES_BIN=/usr/local/postgresql/bin XDG_CACHE_HOME=/cache
COPY bin/lostreply /usr/local/bin/
WORKDIR /project
CMD ["lostreply", "--help"]
