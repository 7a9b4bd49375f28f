system: bullmq-long-job
needs: {commands: [node]}
install: {npm: {bullmq: "5.81.6"}}
redis: {}
services: {video: {host: api.video.example, calls: {encode: {post: /encodings}}}}
programs: {worker: {command: [node, app.js, work]}}
jobs: {encode: {command: node app.js add}}
facts: {completed: {redis: [ZCARD, "bull:jobs:completed"]}}
