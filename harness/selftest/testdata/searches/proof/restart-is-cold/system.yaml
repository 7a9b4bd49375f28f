system: restarts
services:
  stripe: {}
  work: {host: api.work.example, calls: {hello: {post: /hello}, label: {post: /label}, ship: {post: /ship}}}
programs:
  ship: {command: [/usr/bin/python3, app.py, ship]}
  charge: {command: [/usr/bin/python3, app.py, charge]}
variants:
  date: {env: {KEY: date}}
