set -e
order=$(curl -fsS localhost:3000/paypal-orders -d cents=2500 | cut -d'"' -f4)
curl -fsS "https://www.paypal.com/checkoutnow?token=$order"
curl -fsS localhost:3000/donations -d paypal_order=$order -d cents=2500
