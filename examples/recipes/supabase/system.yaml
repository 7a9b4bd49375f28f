system: supabase
title: a webhook handler that credits an account in Supabase
databases: {main: {setup: [migrate], superuser: true}}
programs:
  migrate: {command: [node, supabase-api.mjs, migrate]}
  supabase: {command: [node, supabase-api.mjs], sidecar: true, host: "*.supabase.co:443"}
  web: {command: [node, server.mjs], ready: {port: 3000}}
facts:
  payments: {sql: select id from payments order by id}
  balance: {sql: select credits from accounts}
