// The SQL that plays a blocked query, which can't be real in PGlite's one session.
// It replaces the server's own views and functions, so that the bot's monitoring queries run as they are.

/** The first key of the advisory lock that stands for a signal. The second is the pid. */
const signals = { terminate: 1, cancel: 2 } as const;

/** The bot signals in a read-only transaction that it rolls back. An advisory lock is allowed there, and outlasts it. */
const replaceSignal = (name: keyof typeof signals): string => `
ALTER FUNCTION pg_${name}_backend RENAME TO real_${name}_backend;
CREATE FUNCTION pg_catalog.pg_${name}_backend(integer) RETURNS boolean
  RETURN pg_try_advisory_lock(${signals[name]}, $1);
REVOKE EXECUTE ON FUNCTION pg_${name}_backend FROM PUBLIC;
GRANT EXECUTE ON FUNCTION pg_${name}_backend TO pg_signal_backend;`;

/** Somebody left a transaction open in psql, and three updates wait for its rows. */
export const playedSql = `
CREATE ROLE support;
CREATE ROLE shop;
CREATE SCHEMA played;
CREATE TABLE played.sessions (LIKE pg_stat_activity);
CREATE TABLE played.locks (LIKE pg_locks);

INSERT INTO played.sessions (datname, pid, usesysid, usename, application_name, client_addr, backend_type, backend_start,
    xact_start, query_start, state_change, state, wait_event_type, backend_xid, query)
  SELECT current_database(), pid, login::regrole, login, application, address::inet, 'client backend',
    now() - interval '1 hour', now() - age::interval, now() - age::interval, now() - age::interval, state, wait, xid::xid, query
  FROM (
    SELECT 4711, 'support', 'psql', '10.8.0.23', '14 minutes', 'idle in transaction', 'Client', '900',
      'UPDATE orders SET status = ''cancelled'' WHERE customer_id = 7'
    UNION ALL SELECT 4720 + n, 'shop', 'shipping', '10.244.1.' || (30 + n), (5 - n) || ' minutes', 'active', 'Lock', NULL,
      'UPDATE orders SET status = $1 WHERE id = $2' FROM generate_series(1, 3) n
  ) sessions (pid, login, application, address, age, state, wait, xid, query);
INSERT INTO played.locks (pid, locktype, relation, mode, granted, waitstart)
  SELECT pid, locks.*, query_start FROM played.sessions, (VALUES
    ('tuple', 'orders'::regclass::oid, 'ExclusiveLock', true), ('transactionid', NULL, 'ShareLock', false)) locks
  WHERE wait_event_type = 'Lock';

CREATE OR REPLACE VIEW pg_catalog.pg_stat_activity AS SELECT * FROM played.sessions;
CREATE OR REPLACE VIEW pg_catalog.pg_locks AS SELECT * FROM pg_lock_status()
  UNION ALL SELECT locks.* FROM played.locks JOIN played.sessions USING (pid) WHERE wait_event_type = 'Lock';

ALTER FUNCTION pg_blocking_pids RENAME TO real_blocking_pids;
CREATE FUNCTION pg_catalog.pg_blocking_pids(integer) RETURNS integer[]
  RETURN ARRAY(SELECT holder.pid FROM pg_stat_activity holder, pg_stat_activity waiter
    WHERE waiter.pid = $1 AND waiter.wait_event_type = 'Lock' AND holder.state = 'idle in transaction');
${replaceSignal("terminate")}
${replaceSignal("cancel")}`;

const signalled = (name: keyof typeof signals): string =>
  `SELECT objid::integer FROM pg_lock_status() WHERE locktype = 'advisory' AND classid = ${signals[name]}`;

/** Runs between transactions. A waiting query ends when it is cancelled, or when its blocker is gone. */
export const deliverSignalsSql = `
DELETE FROM played.sessions WHERE pid IN (${signalled("terminate")});
UPDATE played.sessions SET state = 'idle', wait_event_type = 'Client', xact_start = NULL, state_change = now()
  WHERE state = 'active' AND (pid IN (${signalled("cancel")})
    OR NOT EXISTS (SELECT FROM played.sessions WHERE state = 'idle in transaction'));`;
