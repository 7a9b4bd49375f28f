// Credits an account for each payment that a webhook reports. $HANDLER selects the implementation.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { createClient } from '@supabase/supabase-js';

const supabase = createClient('https://demo.supabase.co', 'sb_secret_example');

const handlers = {
  // Broken: a redelivered webhook adds the credits again.
  async increment({ id, account, credits }) {
    await supabase.from('payments').upsert({ id, account, credits }).throwOnError();
    await supabase.rpc('add_credits', { account, amount: credits }).throwOnError();
  },

  // Broken: each request is a transaction of its own.
  async check({ id, account, credits }) {
    const known = await supabase.from('payments').select().eq('id', id).maybeSingle().throwOnError();
    if (known.data) return;
    await supabase.from('payments').insert({ id, account, credits }).throwOnError();
    const { data } = await supabase.from('accounts').select('credits').eq('id', account).single().throwOnError();
    await supabase.from('accounts').update({ credits: data.credits + credits }).eq('id', account).throwOnError();
  },

  async atomic({ id, account, credits }) {
    await supabase.rpc('credit_once', { payment: id, account, amount: credits }).throwOnError();
  },
};

createServer(async (request, response) => {
  try {
    await handlers[process.env.HANDLER ?? 'atomic'](await json(request));
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(3000);
