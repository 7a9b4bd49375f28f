# usage: job.sh REF CUSTOMER
curl -fsS localhost:8000/orders -H "Content-Type: application/json" -H "Idempotency-Key: ref-$1" -d "{\"ref\":\"ref-$1\",\"customer\":$2,\"cents\":4900}"
