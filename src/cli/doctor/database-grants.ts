// Judges a login against its database's `hiddenColumns` and `owner`, and warns of row security.

import type { DatabaseEntry, LoginKind } from "../../core/config/databases.ts";
import { formatList } from "../../core/text/format-list.ts";
import { visible } from "../../core/text/visible.ts";
import type { ColumnLeak } from "../../integrations/postgres/columns/queries.ts";
import type { LoginGrants } from "../../integrations/postgres/rights/grants.ts";
import { type Finding, fail, ok, warn } from "./finding.ts";

interface Login extends LoginGrants {
  readonly entry: DatabaseEntry;
  readonly kind: LoginKind;
}

const formatNames = (names: readonly string[]): string => visible(formatList(names, 10));

const runInit = ({ name }: DatabaseEntry): string =>
  `Run the SQL of countersign init --add database-grants --name ${name}.`;

export function judgeGrants(topic: string, login: Login): readonly Finding[] {
  if (login.kind === "monitor") return [];
  return [
    ...judgeOwner(topic, login),
    ...judgeAsOwner(topic, login),
    ...judgeColumns(topic, login),
    ...judgeRowSecurity(topic, login),
  ];
}

function judgeOwner(topic: string, { entry, kind, owner }: Login): readonly Finding[] {
  if (kind !== "write" || entry.owner === undefined) return [];
  if (owner === undefined) return [fail(topic, `There is no role ${entry.owner}.`, "Correct the database's “owner”.")];
  if (!owner.canBecome) return [fail(topic, `It can't become ${entry.owner}, so DDL is refused.`, runInit(entry))];
  const fix = `${runInit(entry)} Revoke any other membership that leads to that role.`;
  return owner.inherits
    ? [warn(topic, `It inherits the rights of ${entry.owner}, so every write has them.`, fix)]
    : [ok(topic, `It can become ${entry.owner} for DDL, and does not inherit that role's rights.`)];
}

function judgeAsOwner(topic: string, { entry, kind, owner }: Login): readonly Finding[] {
  if (kind !== "write" || !owner?.canBecome) return [];
  if (!entry.allowAsOwner)
    return [ok(topic, "Writes and DO blocks run as this login. “allowAsOwner” would permit --as-owner.")];

  return [ok(topic, `With --as-owner, scripts run as ${entry.owner}, past hidden columns and row security.`)];
}

function judgeColumns(topic: string, { entry, kind, leaks }: Login): readonly Finding[] {
  if ((entry.hiddenColumns ?? []).length === 0) return [];
  const report = (level: typeof fail, leak: ColumnLeak["kind"], [saw, fix]: readonly [string, string]) => {
    const names = leaks.filter((one) => one.kind === leak).map(formatLeak);
    return names.length === 0 ? [] : [level(topic, `${saw}: ${formatNames(names)}.`, fix)];
  };
  const revoke = `${runInit(entry)} Revoke by hand what comes from PUBLIC or another role.`;
  const failures = [
    ...report(fail, "missing", ["These hidden columns don't exist", "Correct “hiddenColumns”."]),
    ...report(fail, "column", ["It can read hidden columns", revoke]),
    ...report(fail, "view", ["It can read views that may show hidden columns", revoke]),
  ];
  const byRole =
    kind === "write"
      ? report(warn, "role", ["Approved DDL, DO and functions can change role, and then read", "Tell their approvers."])
      : report(fail, "role", ["A function can change role, and then read", "Revoke that membership."]);
  return [
    ...(failures.length > 0 ? failures : [ok(topic, "The database refuses it the hidden columns.")]),
    ...byRole,
    ...report(warn, "view-columns", ["It can read some columns of views over hidden ones", "Check what those show."]),
    ...report(warn, "generated", ["It can read columns that are computed from hidden ones", runInit(entry)]),
    ...report(warn, "ungranted", [
      "It can't read these columns, which are not listed as hidden",
      `List them, or run: GRANT SELECT (COLUMN) ON TABLE TO ${entry.logins[kind]?.user}`,
    ]),
  ];
}

function formatLeak({ relation, column, roles }: ColumnLeak): string {
  const name = [relation, column].filter(Boolean).join(".");
  return roles.length === 0 ? name : `${name} (as ${roles.join(", ")})`;
}

function judgeRowSecurity(topic: string, { secured }: Login): readonly Finding[] {
  const fix = "A write to them needs a tenant that “settings” lists, --as-owner or --login-view.";
  return secured.length === 0 ? [] : [warn(topic, `Row security can hide rows of ${formatNames(secured)}.`, fix)];
}
