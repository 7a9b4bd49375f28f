system: slow-connect
services: {chat: {host: chat.example, calls: {post: {post: /messages}}}}
programs: {report: {command: [python3, app.py]}}
variants:
  fixed: {env: {VARIANT: fixed}}
