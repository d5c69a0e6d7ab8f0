// The demo's runbook, and the account that runbooks and schedules run as.

import { watchAccount } from "./watches.ts";

/** As the cluster knows it. */
export const DEMO_ACCOUNT = "acme:runbooks";

export function runbookRule(who: string): string {
  return `    - name: nightly-pipeline # a procedure that the team has reviewed takes one approval
      when: { actions: change, args: { runbook: nightly-pipeline }, ${who} }
      approvals: { count: 1, from: [payments-leads, platform] }
      replaces: two-people
`;
}

export const runbookSections = `accounts:
  - { name: runbooks, title: Runbooks, user: "${DEMO_ACCOUNT}" }
${watchAccount}schedules:
  account: runbooks
runbooks:
  - name: nightly-pipeline
    title: Nightly pipeline
    version: 1
    account: runbooks
    namespace: data
    parameters:
      workers: { type: integer, minimum: 1, maximum: 8, default: 3, description: How many ETL workers load }
    steps:
      - { name: workers, command: "scale etl {{workers}}" }
      - { name: load, command: run cronjob/nightly-load, timeout: 1h }
    finally:
      - { name: shrink, undoOf: workers }
`;
