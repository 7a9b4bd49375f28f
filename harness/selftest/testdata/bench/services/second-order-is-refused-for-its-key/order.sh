curl -fsS localhost:8000/orders -H "Content-Type: application/json" -d "{\"ref\": \"ref-$1\", \"cents\": $((4500 + 400 * $1))}"
