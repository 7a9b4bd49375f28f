// Makes the tables, the default channel and the admin.
const config = require('./config');

config.dbConnectionOptions.synchronize = true;
require('@vendure/core').bootstrap(config).then((app) => app.close()).then(() => process.exit());
