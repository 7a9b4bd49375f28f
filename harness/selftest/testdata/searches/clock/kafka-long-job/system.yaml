system: kafka-long-job
kafka: {}
needs: {python: [confluent_kafka]}
services: {video: {host: video.example, calls: {encode: {post: /encodings}}}}
programs: {worker: {command: ["${python}", app.py, work]}}
jobs: {send: {command: "${python} app.py send"}}
