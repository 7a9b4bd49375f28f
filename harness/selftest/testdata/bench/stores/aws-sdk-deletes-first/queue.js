const { SQS } = require('@aws-sdk/client-sqs')
exports.sqs = new SQS({ region: 'eu-west-1', credentials: { accessKeyId: 'a', secretAccessKey: 'b' } })
exports.QueueUrl = 'https://sqs.eu-west-1.amazonaws.com/123456789012/orders'
