system: s3
s3: {}
needs: {python: [boto3]}
programs: {archive: {command: ["${python}", app.py, archive]}}
jobs: {upload: {command: "${python} app.py upload"}}
facts: {files: {query: files}}
variants:
  fixed: {env: {VARIANT: fixed}}
