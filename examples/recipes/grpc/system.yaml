system: grpc
services:
  payments:
    host: payments.internal
    proto: payments.proto # each of its methods is a call, such as payments.Charge
    calls: {Charge: {answer: {body: {state: PAID}}}}
programs:
  charge: {command: [node, charge.js]}
install: {npm: {"@grpc/grpc-js": 1.14.7, "@grpc/proto-loader": 0.8.1}}
