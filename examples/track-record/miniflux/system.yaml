system: miniflux
title: Miniflux, a feed reader, on PostgreSQL
databases: {main: {setup: [migrate]}}
services:
  blog:
    host: blog.example.com
    calls:
      feed: {get: /feed.xml, file: feed.xml, answer: {headers: {ETag: '"v1"'}}}
      icon: {get: [/, /favicon.ico], answer: {status: 404}}
  hooks: {host: hooks.example.org, calls: {announce: {post: /miniflux, does: send}}}
programs:
  migrate: {build: {go: miniflux.app/v2}, command: [v2, -migrate]}
  server: {build: {go: miniflux.app/v2}, command: [v2], ready: {listens: true}}
facts:
  entries: {sql: select title from entries order by title}
