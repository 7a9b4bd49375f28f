// Like Saleor, it confirms an order, then charges its gift card, and refuses to confirm it again. An order that was confirmed
// and not charged was taken for a parked one, which is only a question.
const http = require('http'), { Pool } = require('pg');
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const confirm = `update orders set status = 'confirmed' where id = $1 and status = 'new' returning id`;
const charge = `with paid as (update orders set paid_cents = cents where id = $1 returning *)
  update cards set cents = cards.cents - paid.cents from paid where cards.id = paid.id`;
const both = `with paid as (update orders set status = 'confirmed', paid_cents = cents where id = $1 and status = 'new' returning *)
  update cards set cents = cards.cents - paid.cents from paid where cards.id = paid.id`;
http.createServer(async (req, res) => {
  const id = [req.url.split('/')[2]];
  try {
    const { rowCount } = await pool.query(process.env.FIXED == 1 ? both : confirm, id);
    if (!rowCount) res.writeHead(409);
    else if (process.env.FIXED != 1) await pool.query(charge, id); // BUG: a commit of its own
  } catch {
    res.writeHead(500);
  }
  res.end();
}).listen(3000);
