system: go-mysql
title: Go's MySQL driver, with a fresh MariaDB for each scenario
needs: {commands: [mariadbd]} # Debian: mariadb-server
programs:
  mariadb:
    sidecar: true
    host: mysql.internal
    command:
      - sh
      - -c
      - exec mariadbd --no-defaults --user=root --datadir=${scratch} --socket=${scratch}/socket --skip-grant-tables
        --init-file=$PWD/shop.sql
  order: {build: {go: ./order}, command: [order]}
  orders: {command: [sh, -c, "mariadb -h mysql.internal -Ne 'select item from shop.orders' > ${scratch}/orders"]}
variants:
  mysql-1.3.0:
    env: {GOFLAGS: -modfile=mysql-1.3.0.mod}
    fails: [{scenario: lost-reply, check: orders}]
