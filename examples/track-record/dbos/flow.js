// node flow.js setup | start | recover EXECUTOR | sweep EXECUTOR
const path = require('path')
const { DBOS } = require('@dbos-inc/dbos-sdk')
const { DBOSExecutor } = require(path.join(path.dirname(require.resolve('@dbos-inc/dbos-sdk')), 'dbos-executor.js'))
const [mode, lost] = process.argv.slice(2)

const order = item => fetch('https://api.shop.example/orders', { method: 'POST', body: JSON.stringify({ item }) })
  .then(reply => reply.status)
const flow = DBOS.registerWorkflow(async () => {
  for (const item of [1, 2, 3]) await DBOS.runStep(() => order(item), { name: 'order' + item })
}, { name: 'flow' })

async function main () {
  DBOS.setConfig({
    name: 'shop', systemDatabaseUrl: 'postgres://shop:secret@db.internal/shop', runAdminServer: false,
    applicationVersion: '1', executorID: process.env.LOSTREPLY_WORKER_NAME
  })
  await DBOS.launch()
  if (mode === 'start') await DBOS.startWorkflow(flow, { workflowID: 'one' })()
  if (lost) await DBOSExecutor.globalInstance.recoverPendingWorkflows([lost])
  if (mode === 'start' || mode === 'recover') await DBOS.retrieveWorkflow('one').getResult()
  await DBOS.shutdown() // waits for running workflows
}
main().catch(error => console.log('told:', error.message))
