# Marks an order as booked, and then issues its ticket. BROKEN: the mark comes first, so a crash loses the ticket.
set -e
[ -z "$(redis-cli -e get booked:1)" ] || exit 0
redis-cli -e set name:1 ann
redis-cli -e set address:1 street
redis-cli -e set seat:1 window
[ -z "$BROKEN" ] || redis-cli -e set booked:1 yes
redis-cli -e set ticket:1 issued
redis-cli -e set booked:1 yes
