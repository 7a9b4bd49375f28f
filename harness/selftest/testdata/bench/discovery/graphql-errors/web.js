const http = require('http'), { Pool } = require('pg');
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const unlessDone = process.env.FIXED == 1 ? ' where not exists (select from payouts where ref = $1)' : ''; // BUG: a repeat pays again
http.createServer(async (req, res) => {
  let body = ''; for await (const part of req) body += part;
  const { ref, cents } = JSON.parse(body).variables;
  try {
    await pool.query('insert into payouts (ref, cents) select $1::text, $2::int' + unlessDone, [ref, cents]);
    res.end(JSON.stringify({ data: { pay: { ref } } }));
  } catch {
    res.end(JSON.stringify({ data: { pay: null }, errors: [{ message: 'Internal Server Error' }] }));
  }
}).listen(3000);
