set -e
order=$(curl -fsS localhost:3000/orders -d id=order-$1 | cut -d'"' -f4)
curl -fsS "https://www.paypal.com/checkoutnow?token=$order"
curl -fsS localhost:3000/return -d token=$order
