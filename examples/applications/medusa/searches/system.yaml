system: medusa-stripe
title: the orders of Medusa, a commerce platform, with Stripe
needs: {commands: [node, curl, node_modules/.bin/medusa]}
databases: {main: {setup: [migrate, seed]}}
services: {stripe: {}}
programs:
  migrate: {command: [searches/medusa, "db:migrate", --skip-scripts, --skip-search], folder: ..}
  seed: {command: [searches/medusa, exec, seed.js], folder: ..}
  server: {command: [searches/medusa, start], folder: .., ready: {port: 9000}}
jobs:
  capture: {command: "./capture ${n}", folder: ..}
  refund: {command: "./refund ${n}", folder: ..}
  cancel: {command: "./change /cancel {} ${n}", folder: ..}
  complete: {command: "./change /complete {} ${n}", folder: ..}
facts:
  orders:
    sql: |
      select email, o.status::text, c.refunded_amount::int as refunded,
        (select coalesce(sum(amount), 0)::int from order_transaction where order_id = o.id and deleted_at is null) as booked,
        (select count(*) from order_credit_line where order_id = o.id and version = o.version) as credit_lines
      from "order" o join order_payment_collection l on l.order_id = o.id
        join payment_collection c on c.id = l.payment_collection_id
      order by email
