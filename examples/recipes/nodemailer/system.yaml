system: nodemailer
services: {smtp: {}}
programs:
  receipt: {command: [node, receipt.js]}
install: {npm: {nodemailer: 10.6.7}}
