# Locks an order, charges it, and marks it as paid. After a deadlock, the transaction is tried again.
require "json"
require "net/http"
require "securerandom"
require_relative "models"

def charge(order)
  key = ENV["FIXED"] == "1" ? "order-#{order.id}" : SecureRandom.uuid
  form = URI.encode_www_form(amount: order.amount_cents, currency: "eur", receipt_email: order.customer.email)
  reply = Net::HTTP.post(URI("https://api.stripe.com/v1/charges"), form, "Idempotency-Key" => key)
  reply.value
  JSON.parse(reply.body)["id"]
end

loop do
  Order.transaction do
    order = Order.submitted.lock.first
    order&.update!(status: :paid, charge: charge(order))
  end
  sleep 1
rescue ActiveRecord::Deadlocked
  retry
end
