x-app: &app
  build: .
  image: shop
  env_file: .env
  environment:
    DATABASE_URL: postgres://shop:shop@db:5432/shop
    REDIS_URL: redis://redis:6379
    SMTP_URL: smtp://mail:1025

services:
  web:
    <<: *app
    ports: ["8080:3000"]
    restart: unless-stopped
    depends_on:
      migrate: {condition: service_completed_successfully}
    healthcheck:
      test: [CMD, node, -e, "fetch('http://localhost:3000/healthz').then(r => process.exit(r.ok ? 0 : 1))"]
      interval: 10s
  worker:
    <<: *app
    command: node dist/worker.js
    restart: unless-stopped
    depends_on:
      migrate: {condition: service_completed_successfully}
      redis: {condition: service_started}
      mail: {condition: service_started}
  migrate:
    <<: *app
    command: npm run migrate
    depends_on:
      db: {condition: service_healthy}
  db:
    image: postgres:16-alpine
    environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: shop, POSTGRES_DB: shop}
    volumes: [pgdata:/var/lib/postgresql/data]
    healthcheck:
      test: pg_isready -U shop
      interval: 2s
  redis:
    image: redis:7-alpine
  mail:
    image: axllent/mailpit
    ports: ["8025:8025"]
  adminer:
    image: adminer
    profiles: [debug]

volumes:
  pgdata:
