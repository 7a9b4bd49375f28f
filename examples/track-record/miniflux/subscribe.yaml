# Miniflux's source: "CreateFeed fetch, parse and store a new feed" (internal/reader/handler), with its entries.
# The feed does not change during the run, so its ETag stays the same.
scenario: subscribe
title: a subscription exists once, with the entries of its feed
system: miniflux
tags: [slow]
faults: {at: [feeds, entries]}
horizon: 4h
steps:
  - sql:
      run: >
        insert into users (username) values ('ann');
        insert into categories (user_id, title) values (1, 'All');
        insert into integrations (user_id) values (1);
        insert into api_keys (user_id, token_hash, description) values (1, sha256('test'), 'test')
  - start: {program: server}
  - send:
      to: server
      post: /v1/feeds
      headers: {X-Auth-Token: test}
      json: {feed_url: "https://blog.example.com/feed.xml", category_id: 1}
expect:
  - check: {effects: main.feeds, count: 1}
  - check: {fact: entries, column: [One, Two]}
