// Claims one job, charges for it, and records the result. The argument is the lease in seconds.
const { Client } = require('pg')

// Reads a due job without a lock and takes it unless another worker was faster.
async function claim (db, lease) {
  await db.query('begin')
  const found = await db.query(`select id, attempt, cents
    from job where state = 'due' or state = 'claimed' and lease_until <= now()
    order by id limit 1`)
  if (found.rowCount === 0) {
    await db.query('rollback')
    return null
  }
  const job = found.rows[0]
  const done = await db.query(`update job set state = 'claimed', attempt = attempt + 1,
    lease_until = now() + cast($3 as text)::interval
    where id = $1 and attempt = $2`, [job.id, job.attempt, lease + ' seconds'])
  await db.query('commit')
  job.attempt += 1
  return done.rowCount === 1 ? job : null
}

// Every attempt uses the same key, so Stripe can detect a repeat.
async function charge (job) {
  const answer = await fetch('https://api.stripe.com/v1/payment_intents', {
    method: 'POST',
    headers: { Authorization: 'Bearer sk_live_worker', 'Idempotency-Key': `job-${job.id}` },
    body: new URLSearchParams({ amount: job.cents, currency: 'eur', confirm: true })
  })
  if (answer.status !== 200) throw new Error(`Stripe answers ${answer.status}`)
  return (await answer.json()).id
}

// Records the result, unless a later attempt has claimed the job.
async function finish (db, job, intent) {
  await db.query('begin')
  const done = await db.query(`update job set state = 'done', lease_until = null
    where id = $1 and attempt = $2`, [job.id, job.attempt])
  if (done.rowCount === 0) {
    await db.query('rollback')
    return
  }
  await db.query('insert into payment (job, attempt, intent) values ($1, $2, $3)',
    [job.id, job.attempt, intent])
  await db.query('commit')
}

async function work (lease) {
  const db = new Client({ connectionString: 'postgres://worker:secret@db.prod.internal:5432/jobs' })
  db.on('error', () => {}) // the awaited query reports connection errors
  await db.connect()
  const job = await claim(db, lease)
  if (job === null) {
    console.log('NOTHING')
  } else {
    console.log(`CLAIMED job=${job.id} attempt=${job.attempt}`)
    await finish(db, job, await charge(job))
  }
  await db.end()
}

work(process.argv[2]).catch(error => {
  console.error(error)
  process.exit(1)
})
