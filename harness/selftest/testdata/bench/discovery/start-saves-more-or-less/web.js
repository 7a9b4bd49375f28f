const http = require('http'), { Pool } = require('pg');
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
async function commit(statement, ...values) {
  const client = await pool.connect();
  client.on('error', () => {});
  try {
    await client.query('begin');
    await client.query(statement, values);
    await client.query('commit');
  } finally {
    client.release();
  }
}
const unlessDone = process.env.FIXED == 1 ? ' where not exists (select from orders where ref = $1)' : ''; // BUG: a repeat orders again
let isReady = false;
http.createServer(async (req, res) => {
  let body = ''; for await (const part of req) body += part;
  const { ref, cents } = JSON.parse(body);
  if (!isReady) return res.end(); // a job that comes too early is lost
  await commit('insert into orders (ref, cents) select $1::text, $2::int' + unlessDone, ref, cents).catch(() => res.writeHead(500));
  res.end();
}).listen(3000, async () => {
  for (let left = 2 + Math.floor(Math.random() * 20); left > 0; left--) {
    await commit(`insert into plans values ('basic', $1) on conflict (name) do update set seen = $1`, left);
  }
  isReady = true;
});
