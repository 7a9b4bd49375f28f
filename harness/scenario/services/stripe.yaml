# Stripe, https://docs.stripe.com/api. It rejects a key that is reused with different parameters, or while
# its first request is in progress. It may forget a key after 24 hours. Until then, a key keeps its first reply, even a
# 500 (https://docs.stripe.com/api/idempotent_requests).
host: api.stripe.com
key: {header: Idempotency-Key, reused: 400, in_use: 409, expires: 24h, keeps_errors: true}
calls:
  customer: {post: /v1/customers, id: cus_, answer: {body: {object: customer}}}
  # Money moves at `pay`, `confirm`, `capture`, `charge`, `refund`, `transfer`, `payout` and `pay_invoice`.
  pay:
    post: /v1/payment_intents
    with: {confirm: true}
    id: pi_
    says: [charges, charged]
    answer:
      body: {object: payment_intent, status: succeeded, client_secret: "${id}_secret", latest_charge: "ch_${id}"}
    rules: [{if: {capture_method: manual}, set: {status: requires_capture}}]
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", paid: true, refunded: false}}
  payment_intent:
    post: /v1/payment_intents
    id: pi_
    answer: {body: {object: payment_intent, status: requires_confirmation, client_secret: "${id}_secret"}}
  confirm:
    post: "/v1/payment_intents/{id}/confirm"
    says: [charges, charged]
    answer: {body: {status: succeeded, latest_charge: "ch_${id}"}}
    rules:
      - {if: {status: [succeeded, requires_capture, canceled]}, refuse: payment_intent_unexpected_state}
      - {if: {capture_method: manual}, set: {status: requires_capture}}
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", paid: true, refunded: false}}
  capture:
    post: "/v1/payment_intents/{id}/capture"
    says: [charges, charged]
    answer: {body: {status: succeeded, latest_charge: "ch_${id}"}}
    # Any other state may be out of date: the buyer's browser confirms an intent without the worker.
    rules: [{if: {status: [succeeded, canceled]}, refuse: payment_intent_unexpected_state}]
    makes: {/v1/charges: {id: "ch_${id}", object: charge, payment_intent: "${id}", paid: true, refunded: false}}
  cancel:
    post: "/v1/payment_intents/{id}/cancel"
    answer: {body: {status: canceled}}
    rules: [{if: {status: [succeeded, canceled]}, refuse: payment_intent_unexpected_state}]
  charge:
    post: /v1/charges
    id: ch_
    says: [charges, charged]
    answer: {body: {object: charge, status: succeeded, paid: true, refunded: false}}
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
  subscription: {post: /v1/subscriptions, id: sub_, answer: {body: {object: subscription, status: active}}}
  checkout:
    post: /v1/checkout/sessions
    id: cs_
    answer: {body: {object: checkout.session, status: open, url: "https://checkout.stripe.com/c/pay/${id}"}}
  # The rest of the API.
  action: {post: ["/v1/checkout/sessions/{id}/*", "/v1/{kind}/{id}/*"]}
  update: {post: "/v1/{kind}/{id}"}
  create: {post: "/v1/{kind}", id: obj_}
  delete: {delete: "/v1/*/{id}", answer: {body: {deleted: true}}}
  search: {get: "/v1/{kind}/search", lists: data, answer: {body: {object: search_result}}}
  list: {get: ["/v1/{kind}", /v1/checkout/sessions], lists: data, answer: {body: {object: list}}}
  read: {get: ["/v1/{kind}/{id}", "/v1/checkout/sessions/{id}"]}
  other: {get: "/v1/*", answer: {body: {object: list, data: [], has_more: false}}}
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
     shipping_options: [], status: open, submit_type: null, subscription: null, success_url: null, total_details: null,
     ui_mode: null, url: null, adaptive_pricing: null, discounts: null, collected_information: null, permissions: null,
     wallet_options: null, origin_context: null, currency_conversion: null, customer_account: null,
     integration_identifier: null, managed_payments: null}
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
