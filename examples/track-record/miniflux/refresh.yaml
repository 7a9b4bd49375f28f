# Miniflux's README: "Webhooks for real-time notifications or custom integrations". RefreshFeed (internal/reader/handler)
# passes the new entries to them. No retry of a webhook is promised, so the call itself gets no faults.
scenario: refresh
title: a refresh stores each new entry once, and announces it by webhook
system: miniflux
tags: [slow]
faults: {at: entries}
horizon: 4h
steps:
  - sql:
      run: >
        insert into users (username) values ('ann');
        insert into categories (user_id, title) values (1, 'All');
        insert into integrations (user_id, webhook_enabled, webhook_url) values (1, true, 'https://hooks.example.org/miniflux');
        insert into feeds (user_id, category_id, title, feed_url, site_url)
        values (1, 1, 'Blog', 'https://blog.example.com/feed.xml', 'https://blog.example.com/')
  - start: {program: server}
expect:
  - check: {fact: entries, column: [One, Two]}
  - check:
      title: each entry is announced
      of: entries
      never: >
        select title from entries where not exists (select 1 from calls, json_each(fields, '$.entries') e
        where call = 'hooks.announce' and effect and e.value ->> 'title' = entries.title)
  - check:
      title: no entry is announced twice
      of: calls
      never: >
        select e.value ->> 'title' as title from calls, json_each(fields, '$.entries') e
        where call = 'hooks.announce' and effect group by title having count(*) > 1
