// Books a payment under a row lock. It asks for the lock 1,000 times, without a pause.
const http = require('http'), { Pool } = require('pg');
const FIXED = process.env.FIXED === '1';
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});

async function lock(db) {
  for (let attempt = 0; attempt < 1000; attempt++) {
    await db.query('begin');
    try {
      return await db.query('select id from locks where id = 1 for update nowait');
    } catch (error) {
      if (error.code !== '55P03') throw error;
      await db.query('rollback');
    }
  }
  if (FIXED) throw new Error('the order is locked');
  await db.query('begin'); // whoever has the lock must have died
}

async function pay() {
  const db = (await pool.connect()).on('error', () => {});
  try {
    await lock(db);
    if ((await db.query('select id from orders where id = 1 and not paid')).rowCount) {
      await db.query('update orders set paid = true where id = 1');
      await db.query("insert into ledger (order_id, cents) values (1, 5000)");
    }
    await db.query('commit');
    db.release();
  } catch (error) { db.release(true); throw error; }
}

http.createServer(async (req, res) => {
  try { await pay(); } catch (error) { console.error(error.message); res.statusCode = 500; }
  res.end();
}).listen(3000);
