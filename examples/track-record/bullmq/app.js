// `node app.js add` adds a flow: an order that waits for its two parts. `node app.js work` runs the jobs.
const { FlowProducer, Worker } = require('bullmq');

const connection = { host: 'localhost', port: 6379 };
const job = (id) => ({ name: id, queueName: 'jobs', opts: { jobId: id, attempts: 10, backoff: { type: 'exponential', delay: 5000 } } });

async function make({ id }) {
  const options = { method: 'POST', body: JSON.stringify({ id }), signal: AbortSignal.timeout(20_000) };
  const response = await fetch('https://api.factory.example/make', options);
  if (!response.ok) throw new Error(`the factory replied ${response.status}`);
}

if (process.argv[2] === 'add') {
  new FlowProducer({ connection }).add({ ...job('order'), children: [job('part-a'), job('part-b')] }).then(() => process.exit());
} else {
  const worker = new Worker('jobs', make, { connection }).on('error', console.error);
  process.on('SIGTERM', () => worker.close().then(() => process.exit()));
}
