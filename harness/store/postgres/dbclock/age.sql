-- Moves all timestamps back by the setting lostreply.by. This includes ISO 8601 text, and numbers that are within a
-- year of now as Unix time in s, ms, us or ns. Columns in unique indexes, foreign keys and partition keys are skipped.
-- So are locked rows: a program is working on them and has already read their times.
DO $$
DECLARE
  each_table record;
  minus_interval constant text := format('- %L::interval', current_setting('lostreply.by'));
  seconds constant numeric := extract(epoch FROM current_setting('lostreply.by')::interval);
  unix_now constant numeric := extract(epoch FROM now());
BEGIN
  -- For each column, aged.value is SQL for its new value. It is null if the column's type can't hold a time.
  FOR each_table IN
    SELECT CASE c.relkind WHEN 'p' THEN '' ELSE 'ONLY ' END || c.oid::regclass AS name,
           string_agg(format('%I = %s', a.attname, aged.value), ', ') AS assignments,
           string_agg(format('%I IS DISTINCT FROM %s', a.attname, aged.value), ' OR ') AS would_change
    FROM pg_class c
    JOIN pg_namespace n ON n.oid = c.relnamespace
    JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
    JOIN LATERAL (SELECT CASE
      WHEN a.atttypid IN ('timestamptz'::regtype, 'timestamp'::regtype, 'date'::regtype) THEN
        format('(%I %s)::%s', a.attname, minus_interval, format_type(a.atttypid, a.atttypmod))
      WHEN a.atttypid IN ('int'::regtype, 'bigint'::regtype, 'numeric'::regtype, 'float8'::regtype) THEN
        format('(%1$I - coalesce((SELECT unit * %2$s FROM (VALUES (1), (1e3), (1e6), (1e9)) units (unit)
                                  WHERE abs(%1$I - unit * %3$s) < unit * 366 * 86400), 0))::%4$s',
               a.attname, seconds, unix_now, format_type(a.atttypid, a.atttypmod))
      WHEN a.atttypid IN ('text'::regtype, 'varchar'::regtype) THEN
        format('CASE WHEN %1$I ~ ''^\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d[\d.]*(Z|[+-]\d\d(:?\d\d)?)?$''
                     THEN to_char(left(%1$I, 19)::timestamp %2$s, ''YYYY-MM-DD'') || substr(%1$I, 11, 1)
                          || to_char(left(%1$I, 19)::timestamp %2$s, ''HH24:MI:SS'') || substr(%1$I, 20)
                     ELSE %1$I END', a.attname, minus_interval)
      END AS value) aged ON aged.value IS NOT NULL
    WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition AND c.relpersistence <> 't'
      AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'lostreply')
      AND NOT EXISTS (SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisunique AND a.attnum = ANY (i.indkey))
      AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = c.oid AND k.contype = 'f'
                      AND a.attnum = ANY (k.conkey))
      AND NOT EXISTS (SELECT FROM pg_partitioned_table p WHERE p.partrelid = c.oid AND a.attnum = ANY (p.partattrs))
    GROUP BY c.oid, c.relkind
  LOOP
    EXECUTE format('UPDATE %1$s SET %2$s
                    WHERE (tableoid, ctid) IN (SELECT tableoid, ctid FROM %1$s WHERE %3$s FOR UPDATE SKIP LOCKED)',
                   each_table.name, each_table.assignments, each_table.would_change);
  END LOOP;
END $$
