# Stripe, https://docs.stripe.com/api. It rejects a key that is reused with different parameters, or while
# its first request is in progress. It may forget a key after 24 hours. Until then, a key keeps its first reply, even a
# 500 (https://docs.stripe.com/api/idempotent_requests).
host: [api.stripe.com, checkout.stripe.com]
key: {header: Idempotency-Key, reused: 400, in_use: 409, expires: 24h, keeps_errors: true}
calls:
  customer: {post: /v1/customers, id: cus_, answer: {body: {object: customer}}}
  product: {post: /v1/products, id: prod_, answer: {body: {object: product}}}
  price: {post: /v1/prices, id: price_, answer: {body: {object: price}}}
  # Money moves at `pay`, `confirm`, `capture`, `charge`, `buy`, `refund`, `transfer`, `payout` and `pay_invoice`. The calls that
  # begin with `reserve` only hold it (https://docs.stripe.com/payments/place-a-hold-on-a-payment-method).
  reserve:
    post: /v1/payment_intents
    with: {confirm: true, capture_method: manual}
    id: pi_
    says: [makes a reservation, reserved]
    answer:
      body: {object: payment_intent, status: requires_capture, client_secret: "${id}_secret", latest_charge: "ch_${id}"}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", status: succeeded, paid: true, refunded: false, captured: false}}
    declined:
      {object: payment_intent, status: requires_payment_method,
       last_payment_error: {type: card_error, code: card_declined, message: Your card was declined.}}
  pay:
    post: /v1/payment_intents
    with: {confirm: true}
    id: pi_
    says: [charges, charged]
    answer:
      body: {object: payment_intent, status: succeeded, client_secret: "${id}_secret", latest_charge: "ch_${id}"}
    rules: [{if: {status: succeeded}, set: {amount_received: "${amount}"}}]
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", status: succeeded, paid: true, refunded: false, captured: true}}
    declined:
      {object: payment_intent, status: requires_payment_method,
       last_payment_error: {type: card_error, code: card_declined, message: Your card was declined.}}
  payment_intent:
    post: /v1/payment_intents
    id: pi_
    answer: {body: {object: payment_intent, status: requires_confirmation, client_secret: "${id}_secret"}}
  reserve_intent:
    post: "/v1/payment_intents/{id}/confirm"
    with: {capture_method: manual}
    says: [makes a reservation, reserved]
    answer: {body: {object: payment_intent, status: requires_capture, latest_charge: "ch_${id}"}}
    rules: [{if: {status: [succeeded, requires_capture, canceled]}, refuse: payment_intent_unexpected_state}]
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", status: succeeded, paid: true, refunded: false, captured: false}}
    declined:
      {object: payment_intent, status: requires_payment_method,
       last_payment_error: {type: card_error, code: card_declined, message: Your card was declined.}}
  confirm:
    post: "/v1/payment_intents/{id}/confirm"
    says: [charges, charged]
    answer: {body: {object: payment_intent, status: succeeded, latest_charge: "ch_${id}"}}
    rules:
      - {if: {status: [succeeded, requires_capture, canceled]}, refuse: payment_intent_unexpected_state}
      - {if: {status: succeeded}, set: {amount_received: "${amount}"}}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", status: succeeded, paid: true, refunded: false, captured: true}}
    declined:
      {object: payment_intent, status: requires_payment_method,
       last_payment_error: {type: card_error, code: card_declined, message: Your card was declined.}}
  capture:
    post: "/v1/payment_intents/{id}/capture"
    says: [charges, charged]
    answer: {body: {object: payment_intent, status: succeeded, latest_charge: "ch_${id}"}}
    rules:
      # Any other state may be out of date: the buyer's browser confirms an intent without the worker.
      - {if: {status: [succeeded, canceled]}, refuse: payment_intent_unexpected_state}
      - {if: {status: succeeded}, set: {amount_received: "${amount}"}}
      - {if: {status: succeeded}, set: {amount_received: "${amount_to_capture}"}}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", status: succeeded, paid: true, refunded: false, captured: true}}
    declined:
      {object: payment_intent, status: requires_payment_method,
       last_payment_error: {type: card_error, code: card_declined, message: Your card was declined.}}
  cancel:
    post: "/v1/payment_intents/{id}/cancel"
    answer: {body: {object: payment_intent, status: canceled}}
    rules: [{if: {status: [succeeded, canceled]}, refuse: payment_intent_unexpected_state}]
  reserve_charge:
    post: /v1/charges
    with: {capture: false}
    id: ch_
    says: [makes a reservation, reserved]
    answer: {body: {object: charge, status: succeeded, paid: true, refunded: false, captured: false}}
    declined: {object: charge, status: failed, paid: false, captured: false, failure_code: card_declined}
  capture_charge:
    post: "/v1/charges/{id}/capture"
    says: [charges, charged]
    answer: {body: {object: charge, captured: true}}
    rules: [{if: {captured: "true"}, refuse: charge_already_captured}]
    declined: {object: charge, failure_code: card_declined}
  charge:
    post: /v1/charges
    id: ch_
    says: [charges, charged]
    answer: {body: {object: charge, status: succeeded, paid: true, refunded: false}}
    declined: {object: charge, status: failed, paid: false, captured: false, failure_code: card_declined}
  refund:
    post: /v1/refunds
    id: re_
    says: [refunds, refunded]
    answer: {body: {object: refund, status: succeeded}}
    takes:
      {from: [charge, payment_intent], via: latest_charge, sum: amount_refunded, all: refunded,
       none_left: charge_already_refunded, too_much: amount_too_large}
  transfer: {post: /v1/transfers, id: tr_, says: [transfers, transferred], answer: {body: {object: transfer}}}
  payout:
    post: /v1/payouts
    id: po_
    says: [makes a payout, paid out]
    answer: {body: {object: payout, status: paid}}
  invoice: {post: /v1/invoices, id: in_, answer: {body: {object: invoice, status: draft}}}
  pay_invoice:
    post: "/v1/invoices/{id}/pay"
    says: [charges, charged]
    answer: {body: {object: invoice, status: paid, paid: true}}
    declined: {object: invoice, status: open, attempted: true}
  subscription: {post: /v1/subscriptions, id: sub_, answer: {body: {object: subscription, status: active}}}
  checkout:
    post: /v1/checkout/sessions
    id: cs_
    totals: line_items
    answer: {body: {object: checkout.session, status: open, client_secret: "${id}_secret", url: "https://checkout.stripe.com/c/pay/${id}"}}
  expire:
    post: "/v1/checkout/sessions/{id}/expire"
    answer: {body: {object: checkout.session, status: expired}}
    rules: [{if: {status: [complete, expired]}, refuse: checkout_session_not_open}]
  line_items: {get: "/v1/checkout/sessions/{id}/line_items", shows: line_items}
  # https://docs.stripe.com/checkout/fulfillment. Checkout waits up to 10 seconds for the webhook before it redirects.
  buy:
    get: "/c/pay/{id}"
    says: [makes a payment, paid]
    declined:
      {status: requires_payment_method, last_payment_error: {type: card_error, code: card_declined, message: Your card was declined.}}
    page:
      returns: [success_url, return_url]
      fills: "{CHECKOUT_SESSION_ID}"
      waits: 10s
      offers:
        - {if: {object: checkout.session, status: open}, amount: amount_total, known_by: id, expires: 24h, expired: {status: expired}}
        - {if: {object: payment_intent, status: requires_confirmation}, amount: amount, known_by: client_secret}
      pays:
        - if: {object: payment_intent}
          makes:
            /v1/charges:
              {id: "ch_${id}", object: charge, status: succeeded, amount: "${amount}", currency: "${currency}", customer: "${customer}",
               metadata: "${metadata}", payment_intent: "${id}"}
          set: {status: succeeded, amount_received: "${amount}", latest_charge: "ch_${id}", payment_method: "pm_${id}"}
        - if: {object: payment_intent, capture_method: manual}
          makes: {/v1/charges: {id: "ch_${id}", captured: false}}
          set: {status: requires_capture, amount_received: 0, amount_capturable: "${amount}"}
        - if: {object: checkout.session}
          set: {status: complete, payment_status: paid, customer_details: {name: Ann Buyer, address: {country: US}, email: "${customer_email}"}}
        - if: {object: checkout.session, customer_email: ""}
          set: {customer_details: {name: Ann Buyer, address: {country: US}, email: buyer@example.com}}
        - if: {mode: setup}
          set: {payment_status: no_payment_required, setup_intent: "seti_${id}"}
        - if: {mode: subscription}
          set: {customer_creation: always}
        - if: {customer_creation: always, customer: ""}
          makes: {/v1/customers: {id: "cus_${id}", object: customer, email: "${customer_details.email}", name: Ann Buyer}}
          set: {customer: "cus_${id}"}
        - if: {mode: [payment, subscription]}
          makes:
            /v1/payment_intents:
              {id: "pi_${id}", object: payment_intent, status: succeeded, amount: "${amount_total}", amount_received: "${amount_total}",
               currency: "${currency}", customer: "${customer}", metadata: "${payment_intent_data.metadata}", latest_charge: "ch_pi_${id}",
               payment_method: "pm_${id}"}
            /v1/charges:
              {id: "ch_pi_${id}", object: charge, status: succeeded, amount: "${amount_total}", currency: "${currency}",
               customer: "${customer}", metadata: "${payment_intent_data.metadata}", payment_intent: "pi_${id}"}
        - if: {mode: payment}
          set: {payment_intent: "pi_${id}"}
        - if: {payment_intent_data.capture_method: manual}
          makes:
            /v1/payment_intents: {id: "pi_${id}", status: requires_capture, capture_method: manual, amount_received: 0}
            /v1/charges: {id: "ch_pi_${id}", captured: false}
          set: {payment_status: unpaid}
        - if: {mode: subscription}
          makes:
            /v1/subscriptions:
              {id: "sub_${id}", object: subscription, status: active, customer: "${customer}", currency: "${currency}",
               items: [{id: "si_${id}", quantity: "${line_items.data.0.quantity}", price: "${line_items.data.0.price}",
               plan: {id: "${line_items.data.0.price.id}", object: plan, product: "${line_items.data.0.price.product}"}}],
               default_payment_method: "pm_${id}", metadata: "${subscription_data.metadata}", latest_invoice: "in_${id}",
               current_period_start: 1721954054, current_period_end: 1896570518}
            /v1/invoices:
              {id: "in_${id}", object: invoice, status: paid, paid: true, billing_reason: subscription_create, customer: "${customer}",
               customer_email: "${customer_details.email}", currency: "${currency}", amount_due: "${amount_total}",
               amount_paid: "${amount_total}", amount_remaining: 0, total: "${amount_total}", subtotal: "${amount_total}",
               subscription: "sub_${id}", payment_intent: "pi_${id}", number: "N-${id}", status_transitions: {paid_at: 1721954054},
               hosted_invoice_url: "https://invoice.stripe.com/i/in_${id}", invoice_pdf: "https://pay.stripe.com/invoice/in_${id}/pdf",
               lines: {data: [{id: "il_${id}", object: line_item, amount: "${amount_total}", currency: "${currency}", metadata: {},
               description: "${line_items.data.0.description}", quantity: "${line_items.data.0.quantity}", price: "${line_items.data.0.price}",
               period: {start: 1721954054, end: 1896570518}, pricing: {type: price_details,
               price_details: {price: "${line_items.data.0.price.id}", product: "${line_items.data.0.price.product}"}}}]},
               parent: {type: subscription_details, subscription_details: {subscription: "sub_${id}", metadata: "${subscription_data.metadata}"}}}
          set: {subscription: "sub_${id}", invoice: "in_${id}"}
  webhook_endpoint:
    post: /v1/webhook_endpoints
    id: we_
    answer: {body: {object: webhook_endpoint, status: enabled, secret: whsec_lostreply}}
  # The rest of the API.
  action: {post: ["/v1/checkout/sessions/{id}/*", "/v1/{kind}/{id}/*"]}
  update: {post: "/v1/{kind}/{id}"}
  create: {post: "/v1/{kind}", id: obj_}
  delete: {delete: "/v1/*/{id}", answer: {body: {deleted: true}}}
  search: {get: "/v1/{kind}/search", lists: data, answer: {body: {object: search_result}}}
  list: {get: ["/v1/{kind}", /v1/checkout/sessions], lists: data, answer: {body: {object: list}}}
  read: {get: ["/v1/{kind}/{id}", "/v1/checkout/sessions/{id}"]}
  other: {get: "/v1/*", answer: {body: {object: list, data: [], has_more: false}}}
# https://docs.stripe.com/webhooks, and https://docs.stripe.com/api/events/types
webhooks:
  id: evt_
  list: /v1/events
  endpoints: /v1/webhook_endpoints
  retries: 72h
  signature: {header: Stripe-Signature, secret: whsec_, signs: "${time}.${body}", begins: "t=${time}", each: ",v1=${signature}"}
  body:
    {id: "${id}", object: event, api_version: 2025-09-30.clover, type: "${type}", created: "${time}", data: {object: "${object}"},
     livemode: false, pending_webhooks: 1, request: {id: null, idempotency_key: null}}
  types:
    - {type: customer.created, if: {object: customer}}
    - {type: payment_intent.created, if: {object: payment_intent}}
    - {type: charge.succeeded, if: {object: charge, status: succeeded}}
    - {type: charge.failed, if: {object: charge, status: failed}}
    - {type: charge.captured, if: {object: charge, captured: "true"}, changes: captured}
    - {type: charge.updated, if: {object: charge}, changes: [metadata, description]}
    - {type: payment_intent.amount_capturable_updated, if: {object: payment_intent, status: requires_capture}}
    - {type: payment_intent.succeeded, if: {object: payment_intent, status: succeeded}}
    - {type: payment_intent.payment_failed, if: {object: payment_intent, status: requires_payment_method}}
    - {type: payment_intent.canceled, if: {object: payment_intent, status: canceled}}
    - {type: checkout.session.completed, if: {object: checkout.session, status: complete}}
    - {type: checkout.session.expired, if: {object: checkout.session, status: expired}}
    - {type: customer.subscription.created, if: {object: subscription}}
    - {type: customer.subscription.updated, if: {object: subscription}, changes: [items, metadata, cancel_at_period_end]}
    - {type: customer.subscription.deleted, if: {object: subscription, deleted: "true"}}
    - {type: invoice.created, if: {object: invoice}}
    - {type: invoice.paid, if: {object: invoice, status: paid}}
    - {type: invoice.payment_succeeded, if: {object: invoice, status: paid}}
    - {type: invoice.payment_failed, if: {object: invoice, status: open, attempted: "true"}}
    - {type: refund.created, if: {object: refund}}
    - {type: refund.updated, if: {object: refund}, changes: metadata}
    - {type: charge.refunded, if: {object: charge}, changes: amount_refunded}
# These are from openapi/fixtures3.json in https://github.com/stripe/openapi, at f6c2a48f. A fixture fills each field, and
# so is cancelled, disputed and in a trial at once. Here, such fields are null, and what only a call can say is left out.
#
# Copyright (c) 2011- Stripe, Inc. (https://stripe.com)
#
# Permission is hereby granted, free of charge, to any person obtaining a copy of this software and associated
# documentation files (the "Software"), to deal in the Software without restriction, including without limitation the
# rights to use, copy, modify, merge, publish, distribute, sublicense, and/or sell copies of the Software, and to permit
# persons to whom the Software is furnished to do so, subject to the following conditions:
#
# The above copyright notice and this permission notice shall be included in all copies or substantial portions of the
# Software.
#
# THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR IMPLIED, INCLUDING BUT NOT LIMITED TO THE
# WARRANTIES OF MERCHANTABILITY, FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE AUTHORS OR
# COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR
# OTHERWISE, ARISING FROM, OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE SOFTWARE.
objects:
  /v1/payment_intents:
    {amount_details: null, application: null, application_fee_amount: null, automatic_payment_methods: null,
     canceled_at: null, cancellation_reason: null, capture_method: automatic, client_secret: null,
     confirmation_method: automatic, created: 1234567890, customer: null, description: null, last_payment_error: null,
     latest_charge: null, livemode: false, metadata: {}, next_action: null, object: payment_intent, on_behalf_of: null,
     payment_method: null, payment_method_configuration_details: null, payment_method_options: null,
     payment_method_types: [card], processing: null, receipt_email: null, review: null, setup_future_usage: null,
     shipping: null, statement_descriptor: null, statement_descriptor_suffix: null, transfer_data: null,
     transfer_group: null, source: null, excluded_payment_method_types: null, customer_account: null,
     managed_payments: null}
  /v1/charges:
    {amount_refunded: 0, application: null, application_fee: null, application_fee_amount: null,
     balance_transaction: null, billing_details: {address: {city: null, country: null, line1: null, line2: null,
     postal_code: null, state: null}, email: null, name: null, phone: null, tax_id: null},
     calculated_statement_descriptor: null, captured: true, created: 1234567890, customer: null, description: null,
     disputed: false, failure_balance_transaction: null, failure_code: null, failure_message: null, fraud_details: null,
     livemode: false, metadata: {}, object: charge, on_behalf_of: null, outcome: null, paid: true, payment_intent: null,
     payment_method: null, payment_method_details: {card: {brand: visa, country: US, exp_month: 8, exp_year: 2030,
     fingerprint: AOB934RVNwzk6xtn, funding: credit, last4: "4242", network: visa}, type: card}, receipt_email: null,
     receipt_number: null, receipt_url: null, refunded: false, review: null, shipping: null, source_transfer: null,
     statement_descriptor: null, statement_descriptor_suffix: null, status: succeeded, transfer_data: null,
     transfer_group: null, source: null}
  /v1/refunds:
    {balance_transaction: null, charge: null, created: 1234567890, destination_details: null, metadata: {},
     object: refund, payment_intent: null, reason: null, receipt_number: null, source_transfer_reversal: null,
     status: succeeded, transfer_reversal: null, customer: null, customer_account: null, payment_method: null}
  /v1/customers:
    {address: {city: null, country: null, line1: null, line2: null, postal_code: null, state: null}, balance: 0,
     created: 1234567890, currency: usd, default_source: null, delinquent: false, description: null, discount: null,
     email: null, invoice_prefix: "7FE1103", invoice_settings: {custom_fields: null, default_payment_method: null,
     footer: null, rendering_options: null}, livemode: false, metadata: {}, name: null, next_invoice_sequence: 1,
     object: customer, phone: null, preferred_locales: [], shipping: null, tax_exempt: none, test_clock: null}
  /v1/subscriptions:
    {application: null, application_fee_percent: null, automatic_tax: null, billing_cycle_anchor: 1234567890,
     billing_cycle_anchor_config: null, cancel_at: null, canceled_at: null, cancellation_details: null,
     collection_method: charge_automatically, created: 1234567890, currency: usd, days_until_due: null,
     default_payment_method: null, default_source: null, default_tax_rates: [], description: null, discounts: [],
     ended_at: null, invoice_settings: {account_tax_ids: null, issuer: null, custom_fields: null, description: null,
     footer: null}, items: {data: [{created: 1721954054, discounts: [], id: si_QXhVnC2h0Jczwc, metadata: {},
     object: subscription_item, price: {active: true, billing_scheme: per_unit, created: 1721948530, currency: usd,
     custom_unit_amount: null, id: price_1PgafmB7WZ01zgkW6dKueIc5, livemode: false, lookup_key: null, metadata: {},
     nickname: null, object: price, product: prod_QXg1hqf4jFNsqG, recurring: {interval: month, interval_count: 1,
     meter: null, usage_type: licensed, trial_period_days: null}, tax_behavior: unspecified, tiers_mode: null,
     transform_quantity: null, type: recurring, unit_amount: 2000, unit_amount_decimal: "2000"}, quantity: 1,
     tax_rates: [], current_period_end: 1896570518, current_period_start: 1721954054, billing_thresholds: null}],
     has_more: false, object: list, url: "/v1/subscription_items"}, latest_invoice: null, livemode: false, metadata: {},
     next_pending_invoice_item_invoice: null, object: subscription, on_behalf_of: null, pause_collection: null,
     payment_settings: null, pending_invoice_item_interval: null, pending_setup_intent: null, pending_update: null,
     schedule: null, start_date: 1234567890, status: active, test_clock: null, transfer_data: null, trial_end: null,
     trial_settings: null, trial_start: null, cancel_at_period_end: false, billing_thresholds: null, billing_mode: null,
     customer_account: null, managed_payments: null, billing_schedules: []}
  /v1/invoices:
    {account_country: US, account_name: null, account_tax_ids: null, amount_due: 1000, amount_paid: 0,
     amount_remaining: 1000, amount_shipping: 0, application: null, attempt_count: 0, attempted: false,
     auto_advance: false, automatic_tax: null, billing_reason: manual, collection_method: charge_automatically,
     created: 1234567890, currency: usd, custom_fields: null, customer_address: null, customer_email: null,
     customer_name: null, customer_phone: null, customer_shipping: null, customer_tax_exempt: none,
     customer_tax_ids: [], default_payment_method: null, default_source: null, default_tax_rates: [], description: null,
     discounts: [], due_date: null, effective_at: null, ending_balance: null, footer: null, from_invoice: null,
     hosted_invoice_url: null, invoice_pdf: null, issuer: null, last_finalization_error: null, latest_revision: null,
     lines: {data: [], has_more: false, object: list}, livemode: false, metadata: {}, next_payment_attempt: null,
     number: null, object: invoice, on_behalf_of: null, payment_settings: null, period_end: 1234567890,
     period_start: 1234567890, post_payment_credit_notes_amount: 0, pre_payment_credit_notes_amount: 0,
     receipt_number: null, rendering: null, shipping_cost: null, shipping_details: null, starting_balance: 0,
     statement_descriptor: null, status: draft, status_transitions: {finalized_at: null, marked_uncollectible_at: null,
     paid_at: null, voided_at: null}, subscription: null, subtotal: 1000, subtotal_excluding_tax: 1000,
     test_clock: null, total: 1000, total_discount_amounts: [], total_excluding_tax: 1000, webhooks_delivered_at: null,
     automatically_finalizes_at: null, total_pretax_credit_amounts: null, total_taxes: null, amount_overpaid: 0,
     parent: null, customer_account: null}
  /v1/checkout/sessions:
    {after_expiration: null, allow_promotion_codes: null, amount_subtotal: null, amount_total: null,
     automatic_tax: null, billing_address_collection: null, cancel_url: null, client_reference_id: null,
     client_secret: null, consent: null, consent_collection: null, created: 1234567890, currency: null,
     custom_fields: [], custom_text: null, customer: null, customer_creation: null, customer_details: null,
     customer_email: null, expires_at: 1234567890, invoice: null, invoice_creation: null, livemode: false, locale: null,
     metadata: {}, mode: payment, object: checkout.session, payment_intent: null, payment_link: null,
     payment_method_collection: null, payment_method_configuration_details: null, payment_method_options: null,
     payment_method_types: [card], payment_status: unpaid, phone_number_collection: null, recovered_from: null,
     saved_payment_method_options: null, setup_intent: null, shipping_address_collection: null, shipping_cost: null,
     shipping_options: [], status: open, submit_type: null, subscription: null, success_url: null,
     total_details: {amount_discount: 0, amount_shipping: 0, amount_tax: 0},
     ui_mode: null, url: null, adaptive_pricing: null, discounts: null, collected_information: null, permissions: null,
     wallet_options: null, origin_context: null, currency_conversion: null, customer_account: null,
     integration_identifier: null, managed_payments: null,
     line_items: {object: list, has_more: false, data: [{id: li_1, object: item, description: An item, quantity: 1,
     price: {id: price_1, object: price, product: prod_1, unit_amount: 2000, currency: usd, metadata: {}}}]}}
  /v1/transfers:
    {amount_reversed: 0, balance_transaction: null, created: 1234567890, description: null, destination: null,
     destination_payment: null, livemode: false, metadata: {}, object: transfer, reversals: {data: [], has_more: false,
     object: list}, reversed: false, source_transaction: null, source_type: card, transfer_group: null}
  /v1/payouts:
    {application_fee: null, application_fee_amount: null, arrival_date: 1234567890, automatic: true,
     balance_transaction: null, created: 1234567890, description: null, destination: null,
     failure_balance_transaction: null, failure_code: null, failure_message: null, livemode: false, metadata: {},
     method: standard, object: payout, original_payout: null, reconciliation_status: completed, reversed_by: null,
     source_type: card, statement_descriptor: null, status: in_transit, type: bank_account, trace_id: null,
     payout_method: null}
