// The demo's database in its configuration: the entry, a named query, and their rules.

export const portVariable = "ORDERS_PORT";

/** Any other entry is a server of the user. */
export const isDemoDatabase = ({ url }: { readonly url: string }): boolean => url.includes(portVariable);

export const logins = { monitor: "countersign_monitor", read: "countersign_read", write: "countersign_write" } as const;

export const databaseRules = (who: string): string => `    - name: look-at-databases
      when: { verbs: [db, db slow], ${who} }
      allow: true
    - name: stop-sessions
      when: { verbs: [db cancel, db kill], ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
      replaces: two-people
    - name: sql-reads # only a rule with "sql" lets people write SQL
      when: { sql: read, ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
      replaces: two-people
    - name: small-writes
      when: { sql: write, ${who} }
      limits: { rows: 10 }
      approvals: { count: 2, from: [payments-leads, platform] }
      replaces: two-people
    - name: find-order # a query that the team has reviewed takes no approval
      when: { verbs: sql, args: { query: find-order }, ${who} }
      allow: true
      replaces: [two-people, sql-reads]
`;

/** It lists no workloads, since `diagnose` would then start PGlite. */
export const databaseSections = `databases:
  - name: orders # PGlite, behind a server of the demo, which sets the port
    url: postgres://127.0.0.1:\${${portVariable}}/orders
    environment: production
    tls: false
    connectTimeout: 1m # PGlite starts at its first use, and runs one transaction at a time
    undo: false # saving rows takes a second session
    logins:
      monitor: { user: ${logins.monitor} }
      read: { user: ${logins.read} }
      write: { user: ${logins.write} }
namedQueries:
  - name: find-order
    description: Shows one order
    databases: orders
    sql: "SELECT id, status, total FROM orders WHERE id = {id}"
    parameters:
      id: { type: integer, description: The order's number }
`;
