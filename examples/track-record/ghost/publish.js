// Publishes the draft with the given number through the Admin API, and sends it as a newsletter.
const { createHmac } = require('node:crypto');

async function api(method, path, body) {
  const now = Math.floor(Date.now() / 1000);
  const claims = [{ alg: 'HS256', typ: 'JWT', kid: 'a'.repeat(24) }, { iat: now, exp: now + 300, aud: '/admin/' }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = createHmac('sha256', Buffer.from('b'.repeat(64), 'hex')).update(claims).digest('base64url');
  const response = await fetch(`http://localhost:2368/ghost/api/admin/${path}`, {
    method,
    headers: { authorization: `Ghost ${claims}.${signature}`, 'content-type': 'application/json' },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${await response.text()}`);
  return response.json();
}

api('GET', `posts/slug/issue-${process.argv[2]}/`).then(({ posts: [{ id, updated_at }] }) =>
  api('PUT', `posts/${id}/?newsletter=default-newsletter`, { posts: [{ status: 'published', updated_at }] }));
