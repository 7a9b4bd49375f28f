// A worker with one hourly task. `node worker.js setup` creates the tables.
const { DefaultSchedulerPlugin, ScheduledTask, bootstrap, bootstrapWorker } = require('@vendure/core');

const exportOrders = new ScheduledTask({
  id: 'export',
  schedule: (cron) => cron.every(1).hours(),
  async execute() {
    const response = await fetch('https://api.books.example/exports', { method: 'POST', signal: AbortSignal.timeout(30_000) });
    if (!response.ok) throw new Error(`the export failed with ${response.status}`);
  },
});

const isSetup = process.argv[2] === 'setup';
const config = {
  apiOptions: { port: 3000 },
  authOptions: {
    superadminCredentials: { identifier: 'ada', password: 'lovelace-1815' },
    passwordHashingStrategy: { hash: async () => 'unusable', check: async () => false }, // bcrypt 5 needs a compiler
  },
  dbConnectionOptions: { type: 'postgres', url: process.env.DATABASE_URL, synchronize: isSetup },
  schedulerOptions: { tasks: [exportOrders] },
  plugins: [DefaultSchedulerPlugin.init()],
};

if (isSetup) bootstrap(config).then(() => process.exit());
else bootstrapWorker(config);
