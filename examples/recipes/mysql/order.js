// Inserts an order. Sequelize is configured to retry after a lost connection.
const { Sequelize, DataTypes } = require('sequelize')

const sequelize = new Sequelize('mysql://shop@mysql.internal/shop', {
  retry: { match: [/Connection lost/], max: 3 },
  pool: { max: 1 },
  logging: false,
})
const Order = sequelize.define('order', { customer: DataTypes.STRING }, { timestamps: false })

Order.create({ customer: 'ann' })
  .then(order => console.log('order', order.id, 'of', order.customer))
  .then(() => sequelize.close())
