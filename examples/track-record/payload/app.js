// `node app.js setup` creates the tables. `once` runs the jobs that are due, and `worker` does so every minute.
const load = (name) => import(require.resolve(name));

async function ship({ input }) {
  const options = { method: 'POST', body: JSON.stringify(input), signal: AbortSignal.timeout(20_000) };
  const response = await fetch('https://api.partner.example/ship', options);
  if (!response.ok) throw new Error(`the partner replied ${response.status}`);
  return { output: {} };
}

async function main(command) {
  process.env.NODE_ENV = command === 'setup' ? 'development' : 'production';
  const { buildConfig, getPayload } = await load('payload');
  const { postgresAdapter } = await load('@payloadcms/db-postgres');
  const retries = { attempts: 5, backoff: { type: 'exponential', delay: 60_000 } };
  const config = await buildConfig({
    secret: 'only-for-this-example',
    telemetry: false,
    typescript: { autoGenerate: false },
    collections: [],
    db: postgresAdapter({ pool: { connectionString: process.env.DATABASE_URL }, push: command === 'setup' }),
    jobs: {
      deleteJobOnComplete: false,
      autoRun: [{ cron: '* * * * *' }],
      tasks: [{ slug: 'ship', retries, inputSchema: [{ name: 'id', type: 'text' }], handler: ship }],
    },
  });
  const payload = await getPayload({ config, cron: command === 'worker' });
  if (command === 'once') await payload.jobs.run();
  if (command !== 'worker') process.exit();
}

main(process.argv[2]);
