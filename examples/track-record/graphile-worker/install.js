const { runMigrations } = require('graphile-worker')
runMigrations({ connectionString: 'postgres://shop:secret@db.internal/shop' }).then(
  () => console.log('ready'), error => console.log('not ready:', error.message))
