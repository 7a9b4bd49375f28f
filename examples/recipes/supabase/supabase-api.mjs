// Runs Supabase's API server on $DATABASE_URL, for tests. With the argument "migrate", it creates the schema instead.
import { existsSync, readdirSync } from 'node:fs';
import { serve } from '@hono/node-server';
import { App } from '@supabase/lite';
import { createPostgresConnection } from '@supabase/lite/postgres';

const connection = createPostgresConnection({
  url: process.env.DATABASE_URL,
  postgresOptions: { max_lifetime: null, onnotice() {} },
});

// Any key is accepted. All but a publishable one bypass row-level security.
const resolver = async (key) => key.startsWith('sb_publishable_')
  ? { type: 'publishable', claims: { role: 'anon' } }
  : { type: 'secret', claims: { role: 'service_role' } };

const app = new App({
  connection,
  auth: { enabled: true, jwt_secret: 'only-for-tests-only-for-tests-only', email: { enable_confirmations: false } },
  options: { server: { apiKeys: { resolver } } },
});

if (process.argv[2] === 'migrate') {
  const sql = await connection.driver.reserve();
  await sql.unsafe(`
    create role anon;
    create role authenticated;
    create role service_role bypassrls;
    create schema extensions;
    create publication supabase_realtime;`);
  await app.ensureSystemSchema(); // auth.users, auth.uid() and so on
  await sql.unsafe('grant usage on schema auth, extensions to anon, authenticated, service_role');
  const migrations = readdirSync('supabase/migrations').sort().map((name) => `supabase/migrations/${name}`);
  for (const file of [...migrations, 'supabase/seed.sql']) {
    if (file.endsWith('.sql') && existsSync(file)) await sql.file(file);
  }
  sql.release();
  await connection.close();
} else {
  // lostreply may hold a request for minutes, so the server must not close idle connections.
  const serverOptions = { keepAliveTimeout: 0, headersTimeout: 0, requestTimeout: 0 };
  serve({ fetch: app.fetch, port: 54321, serverOptions });
}
