set -e
curl -fsS -X POST localhost:8000/pots/main/give/giver$1
sleep 1
curl -fsS -X POST localhost:8000/pots/main/settle
