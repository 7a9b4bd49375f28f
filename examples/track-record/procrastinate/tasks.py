"""A task, and the recovery that the how-to "Retry stalled jobs" prescribes."""
import json, urllib.request
import procrastinate

app = procrastinate.App(connector=procrastinate.PsycopgConnector())


@app.task(name="work", retry=procrastinate.RetryStrategy(wait=30))
def work(name):
    body, headers = json.dumps({"id": name}).encode(), {"Content-Type": "application/json"}
    urllib.request.urlopen(urllib.request.Request("http://api.work.example/done", body, headers), timeout=10).read()


@app.periodic(cron="*/10 * * * *")
@app.task(name="recover", queueing_lock="recover")
async def recover(timestamp):
    for job in await app.job_manager.get_stalled_jobs():
        await app.job_manager.retry_job(job)
