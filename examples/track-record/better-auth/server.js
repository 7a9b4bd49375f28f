// `node server.js setup` creates the tables, a user, and her one-time tokens token-1 and token-2.
const http = require('node:http');
const { betterAuth } = require('better-auth');
const { getMigrations } = require('better-auth/db/migration');
const { toNodeHandler } = require('better-auth/node');
const { oneTimeToken } = require('better-auth/plugins/one-time-token');
const { Pool } = require('pg');

let tokens = 0;
const auth = betterAuth({
  baseURL: 'http://localhost:3000',
  secret: 'a-secret-that-is-only-for-this-example',
  database: new Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error),
  emailAndPassword: { enabled: true },
  session: { expiresIn: 365 * 24 * 60 * 60 },
  plugins: [oneTimeToken({ generateToken: () => `token-${++tokens}`, expiresIn: 365 * 24 * 60 })],
});

async function setup() {
  await (await getMigrations(auth.options)).runMigrations();
  const { headers } = await auth.api.signUpEmail({
    body: { name: 'Ada', email: 'ada@example.com', password: 'lovelace-1815' },
    returnHeaders: true,
  });
  const session = { headers: new Headers({ cookie: headers.get('set-cookie') }) };
  await auth.api.generateOneTimeToken(session);
  await auth.api.generateOneTimeToken(session);
}

if (process.argv[2] === 'setup') setup().then(() => process.exit());
else http.createServer(toNodeHandler(auth)).listen(3000);
