# The fields that each kind of object has until something sets them. They are those of all versions: view.go leaves out what a
# version lacks. A request can set only a field that is listed here.
#
# The names are from openapi/fixtures3.json in https://github.com/stripe/openapi, at f6c2a48f.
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
account:
  {business_profile: {name: The Shop, url: null}, charges_enabled: true, country: US, default_currency: usd, details_submitted: true,
   email: null, payouts_enabled: true, settings: {dashboard: {display_name: The Shop}}, type: standard}
balance_transaction:
  {amount: 0, available_on: null, currency: usd, description: null, exchange_rate: null, fee: 0, fee_details: [], net: 0,
   reporting_category: charge, source: null, status: pending, type: charge}
billing_portal.session: {configuration: null, customer: null, flow: null, locale: null, on_behalf_of: null, return_url: null, url: null}
charge:
  {amount: 2000, amount_captured: 0, amount_refunded: 0, application: null, application_fee: null, application_fee_amount: null,
   balance_transaction: null, billing_details: {address: {city: null, country: null, line1: null, line2: null, postal_code: null, state: null},
   email: null, name: null, phone: null, tax_id: null}, calculated_statement_descriptor: null, captured: false, currency: usd, customer: null,
   description: null, destination: null, dispute: null, disputed: false, failure_balance_transaction: null, failure_code: null,
   failure_message: null, fraud_details: {}, invoice: null, on_behalf_of: null, order: null,
   outcome: {network_status: approved_by_network, reason: null, risk_level: normal, seller_message: Payment complete., type: authorized},
   paid: true, payment_intent: null, payment_method: null, payment_method_details: null, receipt_email: null, receipt_number: null,
   receipt_url: null, refunded: false, review: null, shipping: null, source: null, source_transfer: null, statement_descriptor: null,
   statement_descriptor_suffix: null, status: succeeded, transfer_data: null, transfer_group: null}
checkout.session:
  {adaptive_pricing: null, after_expiration: null, allow_promotion_codes: null, amount_subtotal: null, amount_total: null,
   automatic_tax: {enabled: false, liability: null, status: null}, billing_address_collection: null, cancel_url: null, client_reference_id: null,
   client_secret: null, collected_information: null, consent: null, consent_collection: null, currency: null, currency_conversion: null,
   custom_fields: [], custom_text: {after_submit: null, shipping_address: null, submit: null, terms_of_service_acceptance: null}, customer: null,
   customer_creation: null, customer_details: null, customer_email: null, discounts: [], expires_at: null, invoice: null, invoice_creation: null,
   locale: null, mode: payment, payment_intent: null, payment_link: null, payment_method_collection: always,
   payment_method_configuration_details: null, payment_method_options: {}, payment_method_types: [card], payment_status: unpaid,
   permissions: null, phone_number_collection: {enabled: false}, recovered_from: null, return_url: null, saved_payment_method_options: null,
   setup_intent: null, shipping_address_collection: null, shipping_cost: null, shipping_details: null, shipping_options: [], status: open,
   submit_type: null, subscription: null, success_url: null, total_details: {amount_discount: 0, amount_shipping: 0, amount_tax: 0},
   ui_mode: hosted, url: null}
coupon:
  {amount_off: null, currency: null, duration: once, duration_in_months: null, max_redemptions: null, name: null, percent_off: null,
   redeem_by: null, times_redeemed: 0, valid: true}
customer:
  {address: null, balance: 0, currency: null, default_source: null, delinquent: false, description: null, discount: null, email: null,
   invoice_prefix: 7FE1103A, invoice_settings: {custom_fields: null, default_payment_method: null, footer: null, rendering_options: null},
   name: null, next_invoice_sequence: 1, phone: null, preferred_locales: [], shipping: null, tax_exempt: none, test_clock: null}
discount: {checkout_session: null, coupon: null, customer: null, end: null, promotion_code: null, source: null, start: null, subscription: null}
invoice:
  {account_country: US, account_name: The Shop, account_tax_ids: null, amount_due: 0, amount_overpaid: 0, amount_paid: 0, amount_remaining: 0,
   amount_shipping: 0, application: null, application_fee_amount: null, attempt_count: 0, attempted: false, auto_advance: false,
   automatic_tax: {enabled: false, liability: null, status: null}, automatically_finalizes_at: null, billing_reason: manual, charge: null,
   collection_method: charge_automatically, currency: usd, custom_fields: null, customer: null, customer_address: null, customer_email: null,
   customer_name: null, customer_phone: null, customer_shipping: null, customer_tax_exempt: none, customer_tax_ids: [],
   default_payment_method: null, default_source: null, default_tax_rates: [], description: null, discount: null, discounts: [], due_date: null,
   effective_at: null, ending_balance: null, footer: null, from_invoice: null, hosted_invoice_url: null, invoice_pdf: null, issuer: {type: self},
   last_finalization_error: null, latest_revision: null, next_payment_attempt: null, number: null, on_behalf_of: null, paid: false,
   paid_out_of_band: false, parent: null, payment_intent: null,
   payment_settings: {default_mandate: null, payment_method_options: null, payment_method_types: null}, period_end: null, period_start: null,
   post_payment_credit_notes_amount: 0, pre_payment_credit_notes_amount: 0, quote: null, receipt_number: null, rendering: null,
   shipping_cost: null, shipping_details: null, starting_balance: 0, statement_descriptor: null, status: draft,
   status_transitions: {finalized_at: null, marked_uncollectible_at: null, paid_at: null, voided_at: null}, subscription: null,
   subscription_details: {metadata: null}, subtotal: 0, subtotal_excluding_tax: 0, tax: null, test_clock: null, total: 0,
   total_discount_amounts: [], total_excluding_tax: 0, total_pretax_credit_amounts: [], total_tax_amounts: [], total_taxes: [],
   transfer_data: null, webhooks_delivered_at: null}
invoice_payment:
  {amount_paid: null, amount_requested: 0, currency: usd, invoice: null, is_default: true, payment: null, status: open,
   status_transitions: {canceled_at: null, paid_at: null}}
invoiceitem:
  {amount: 0, currency: usd, customer: null, date: null, description: null, discountable: true, discounts: [], invoice: null, period: null,
   price: null, pricing: null, proration: false, quantity: 1, subscription: null, tax_rates: []}
line_item:
  {amount: 0, currency: usd, description: null, discount_amounts: [], discountable: true, discounts: [], invoice: null, invoice_item: null,
   parent: null, period: null, plan: null, pretax_credit_amounts: [], price: null, pricing: null, proration: false, quantity: 1,
   subscription: null, subscription_item: null, tax_amounts: [], tax_rates: [], taxes: [], type: subscription}
payment_intent:
  {amount: 2000, amount_capturable: 0, amount_details: {tip: {}}, amount_received: 0, application: null, application_fee_amount: null,
   automatic_payment_methods: null, canceled_at: null, cancellation_reason: null, capture_method: automatic, client_secret: null,
   confirmation_method: automatic, currency: usd, customer: null, description: null, invoice: null, last_payment_error: null, latest_charge: null,
   next_action: null, on_behalf_of: null, payment_method: null, payment_method_configuration_details: null, payment_method_options: {},
   payment_method_types: [card], processing: null, receipt_email: null, review: null, setup_future_usage: null, shipping: null, source: null,
   statement_descriptor: null, statement_descriptor_suffix: null, status: requires_payment_method, transfer_data: null, transfer_group: null}
payment_method:
  {allow_redisplay: unspecified, billing_details: {address: {city: null, country: null, line1: null, line2: null, postal_code: null, state: null},
   email: null, name: null, phone: null}, card: {brand: visa, checks: {address_line1_check: null, address_postal_code_check: null, cvc_check: pass},
   country: US, exp_month: 8, exp_year: 2044, fingerprint: AOB934RVNwzk6xtn, funding: credit, generated_from: null, last4: "4242",
   networks: {available: [visa], preferred: null}, three_d_secure_usage: {supported: true}, wallet: null}, customer: null, type: card}
payout:
  {amount: 2000, application_fee: null, application_fee_amount: null, arrival_date: null, automatic: false, balance_transaction: null,
   currency: usd, description: null, destination: null, failure_balance_transaction: null, failure_code: null, failure_message: null,
   method: standard, original_payout: null, reconciliation_status: not_applicable, reversed_by: null, source_type: card,
   statement_descriptor: null, status: paid, type: bank_account}
price:
  {active: true, billing_scheme: per_unit, currency: usd, custom_unit_amount: null, lookup_key: null, nickname: null, product: null,
   recurring: null, tax_behavior: unspecified, tiers_mode: null, transform_quantity: null, type: one_time, unit_amount: null,
   unit_amount_decimal: null}
product:
  {active: true, default_price: null, description: null, images: [], marketing_features: [], name: An item, package_dimensions: null,
   shippable: null, statement_descriptor: null, tax_code: null, type: service, unit_label: null, updated: null, url: null}
refund:
  {amount: 2000, balance_transaction: null, charge: null, currency: usd, destination_details: {card: {type: refund}, type: card},
   payment_intent: null, reason: null, receipt_number: null, source_transfer_reversal: null, status: succeeded, transfer_reversal: null}
setup_intent:
  {application: null, automatic_payment_methods: null, cancellation_reason: null, client_secret: null, customer: null, description: null,
   flow_directions: null, last_setup_error: null, latest_attempt: null, mandate: null, next_action: null, on_behalf_of: null, payment_method: null,
   payment_method_options: {}, payment_method_types: [card], single_use_mandate: null, status: requires_payment_method, usage: off_session}
subscription:
  {application: null, application_fee_percent: null, automatic_tax: {enabled: false, liability: null}, billing_cycle_anchor: null,
   billing_cycle_anchor_config: null, billing_thresholds: null, cancel_at: null, cancel_at_period_end: false, canceled_at: null,
   cancellation_details: {comment: null, feedback: null, reason: null}, collection_method: charge_automatically, currency: usd,
   current_period_end: null, current_period_start: null, customer: null, days_until_due: null, default_payment_method: null, default_source: null,
   default_tax_rates: [], description: null, discount: null, discounts: [], ended_at: null,
   invoice_settings: {account_tax_ids: null, issuer: {type: self}}, latest_invoice: null, next_pending_invoice_item_invoice: null,
   on_behalf_of: null, pause_collection: null,
   payment_settings: {payment_method_options: null, payment_method_types: null, save_default_payment_method: "off"},
   pending_invoice_item_interval: null, pending_setup_intent: null, pending_update: null, schedule: null, start_date: null, status: incomplete,
   test_clock: null, transfer_data: null, trial_end: null, trial_settings: {end_behavior: {missing_payment_method: create_invoice}},
   trial_start: null}
subscription_item: {billing_thresholds: null, discounts: [], price: null, quantity: 1, subscription: null, tax_rates: []}
transfer:
  {amount: 2000, amount_reversed: 0, balance_transaction: null, currency: usd, description: null, destination: null, destination_payment: null,
   reversals: {data: [], has_more: false, object: list}, reversed: false, source_transaction: null, source_type: card, transfer_group: null}
webhook_endpoint: {api_version: null, application: null, description: null, enabled_events: [], secret: whsec_lostreply, status: enabled, url: null}
