// Creates the tables, a coupon that may be used once, and the orders of the guests buyer-1 and buyer-2. Each has
// entered the coupon, and has only the payment left to do.
const vendure = require('@vendure/core');
const config = require('./config');

const named = (name) => ({ translations: [{ languageCode: 'en', name, slug: name, description: '' }] });

async function setup() {
  config.dbConnectionOptions.synchronize = true;
  const app = await vendure.bootstrap(config);
  await app.get(vendure.Populator).populateInitialData({
    defaultLanguage: 'en',
    defaultZone: 'Europe',
    countries: [{ code: 'AT', name: 'Austria', zone: 'Europe' }],
    taxRates: [{ name: 'Standard', percentage: 0 }],
    shippingMethods: [{ name: 'Post', price: 0 }],
    paymentMethods: [{ name: 'card', handler: { code: 'dummy-payment-handler', arguments: [{ name: 'automaticSettle', value: 'true' }] } }],
    collections: [],
  });
  const ctx = await app.get(vendure.RequestContextService).create({ apiType: 'admin' });
  const product = await app.get(vendure.ProductService).create(ctx, named('Shirt'));
  await app.get(vendure.ProductVariantService).create(ctx, [
    { productId: product.id, sku: 'shirt', price: 4900, trackInventory: 'FALSE', ...named('Shirt') },
  ]);
  await app.get(vendure.PromotionService).createPromotion(ctx, {
    enabled: true, couponCode: 'ONCE', usageLimit: 1, conditions: [], ...named('Half price'),
    actions: [{ code: 'order_percentage_discount', arguments: [{ name: 'discount', value: '50' }] }],
  });

  for (const buyer of ['buyer-1', 'buyer-2']) {
    let token;
    for (const mutation of [
      'addItemToOrder(productVariantId: 1, quantity: 1)',
      `setCustomerForOrder(input: {emailAddress: "${buyer}@example.com", firstName: "A", lastName: "B"})`,
      'setOrderShippingMethod(shippingMethodId: 1)',
      'applyCouponCode(couponCode: "ONCE")',
    ]) {
      const response = await fetch('http://localhost:3000/shop-api', {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) },
        body: JSON.stringify({ query: `mutation { result: ${mutation} { __typename } }` }),
      });
      const reply = await response.json();
      if (reply.data?.result.__typename !== 'Order') throw new Error(`${mutation}: ${JSON.stringify(reply)}`);
      token ??= response.headers.get('vendure-auth-token');
    }
    await app.get(vendure.TransactionalConnection).rawConnection.query('update session set token = $1 where token = $2', [buyer, token]);
  }
}

setup().then(() => process.exit());
