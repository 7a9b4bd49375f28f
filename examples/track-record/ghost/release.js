// Configures the release that ../install has installed, and exports a function that loads its modules.
process.chdir(`${__dirname}/../../../.cache/releases/ghost-${process.env.RELEASE ?? '6.65.0'}`);
Object.assign(process.env, {
  NODE_ENV: 'production',
  database__client: 'mysql',
  database__connection__user: 'ghost',
  database__connection__password: 'ghost',
  bulkEmail__mailgun__baseUrl: 'https://api.mailgun.net/v3',
  bulkEmail__mailgun__apiKey: 'only-for-this-example',
  bulkEmail__mailgun__domain: 'mg.example.com',
  backgroundJobs__emailAnalytics: 'false', // the fake has no events to poll
  privacy__useTinfoil: 'true',
  logging__transports: '["stdout"]',
});

module.exports = (file) => require(`${process.cwd()}/${file}`);
