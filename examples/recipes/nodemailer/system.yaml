system: nodemailer
services: {smtp: {}}
programs:
  receipt: {command: [node, receipt.js]}
install: {npm: {nodemailer: 11.4.4}}
