scenario: again
title: after the race, the price changes once more, and a reader gets that one
system: cache-tag-loses-key
faults: race
steps:
  - start: {program: web}
  - send: {to: web, get: /products/1}
  - concurrently:
      - send: {to: web, put: /products/1/200}
      - send: {to: web, get: /products/1}
  - send: {to: web, put: /products/1/300}
  - send: {to: web, get: /products/1, label: last}
expect:
  - check: {fact: prices, column: [300, 500]}
  - check: {title: the last read is fresh, never: "select reply from requests where label = 'last' and reply is not '[300]'", of: requests}
