const axios = require('axios')
const retry = require('axios-retry')
retry.default(axios, { retryCondition: retry[process.env.RETRY_CONDITION] })
axios.post('https://api.shop.example/orders', { item: 7 }).then(
  reply => console.log('ordered', reply.status), error => console.log('not known:', error.message))
