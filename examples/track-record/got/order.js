const got = require('got')
const post = (got.default ?? got).post
post('https://api.shop.example/orders', { body: '{"item": 7}', timeout: 1000 }).then(
  reply => console.log('ordered', reply.statusCode), error => console.log('not known:', error.message))
