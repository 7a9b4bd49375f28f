// Charges for an order over gRPC. The service config makes the client retry: https://grpc.io/docs/guides/retry.
const grpc = require('@grpc/grpc-js')
const { shop } = grpc.loadPackageDefinition(require('@grpc/proto-loader').loadSync('payments.proto'))

const config = {
  methodConfig: [{
    name: [{ service: 'shop.Payments' }],
    retryPolicy: {
      maxAttempts: 3, initialBackoff: '0.1s', maxBackoff: '1s', backoffMultiplier: 2, retryableStatusCodes: ['UNAVAILABLE'],
    },
  }],
}
const payments = new shop.Payments('payments.internal:443', grpc.credentials.createSsl(), {
  'grpc.service_config': JSON.stringify(config),
})

payments.charge({ id: 'order-7', cents: 4900 }, (error, receipt) => {
  console.log(error ? `failed: ${error.message}` : `charged: ${receipt.id} ${receipt.state}`)
  payments.close()
})
