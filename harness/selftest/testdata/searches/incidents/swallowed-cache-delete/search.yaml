scenario: search
title: once an edit is acknowledged, readers get the new text
system: swallowed-cache-delete
faults: transient
steps:
  - start: {program: web}
  - send: {to: web, get: /templates/1}
  - send: {to: web, put: /templates/1, json: {text: new}, label: edit}
  - send: {to: web, get: /templates/1, label: read}
expect:
  - check:
      title: no old text after an acknowledged edit
      never: |
        select reply from requests where label = 'read' and outcome = 'acknowledged' and reply ->> 'text' is not 'new'
          and exists (select 1 from requests where label = 'edit' and outcome = 'acknowledged')
      of: select * from requests where label = 'read' and outcome = 'acknowledged'
