for (const item of [1, 2]) {
  await fetch('http://api.shop.example/orders', { method: 'POST', body: JSON.stringify({ item }) })
    .then(async reply => console.log('ordered', await reply.json()), error => console.log('not known:', error.message))
}
