package cluster

// settings are appended to the postgresql.conf of every server.
const settings = `
# A run kills processes, never the machine. So data is safe once the operating system has it.
fsync = off
full_page_writes = off
# A commit is acknowledged only when the operating system has it. Otherwise a killed server loses commits.
synchronous_commit = on
# A worker may turn synchronous_commit off for itself. A killed server must then always lose its last commits. With the
# default delay it would write them soon after, and seldom lose any.
wal_writer_delay = 10s

# No background work, which would make some runs slower than others.
autovacuum = off
bgwriter_delay = 10s
log_checkpoints = off
checkpoint_timeout = 1d
max_wal_size = 256MB
min_wal_size = 32MB

# Keep shared memory in the data directory, which is removed even if the server is killed.
dynamic_shared_memory_type = mmap
shared_buffers = 16MB
# A server takes most of its start to lay out its memory. With 520 connections, this has room for 6,760 locks, like the
# default settings.
max_locks_per_transaction = 13
max_pred_locks_per_transaction = 10
wal_buffers = 128kB
autovacuum_max_workers = 1
max_logical_replication_workers = 0
jit = off
# Effects are read from the write-ahead log, through a replication slot for each database.
wal_level = logical
max_replication_slots = 32
# Only lostreply connects to the server, by its socket. Workers connect through lostreply.
listen_addresses = ''
timezone = 'UTC'
log_timezone = 'UTC'
log_line_prefix = '%m [%p] %d '
`
