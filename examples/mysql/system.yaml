system: mysql
title: Sequelize with retries, and a fresh MariaDB for each scenario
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
  order: {command: [node, order.js], install: {npm: {sequelize: 6.37.8, mysql2: 3.27.0}}}
  orders: {command: [sh, -c, "mariadb -h mysql.internal -Ne 'select customer from shop.orders' > ${scratch}/orders"]}
